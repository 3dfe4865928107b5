// The site: the manual, the handbook in two languages, and the playground. `npm run site` builds it (scripts/site.mjs).

import { fileURLToPath } from 'node:url';
import { type DefaultTheme, defineConfig } from 'vitepress';
import { checkSite } from './check-site.ts';
import { CHINESE_SEARCH, CHINESE_THEME } from './chinese.ts';
import { anchorOf, repositoryAt, sitePath } from './links.ts';
import { adaptMarkdown } from './markdown.ts';
import { handbookSidebar, manualSidebar, packagesSidebar } from './navigation.ts';
import { writePackagePages } from './packages.ts';

const repository = repositoryAt(fileURLToPath(new URL('../..', import.meta.url)), process.env);
// VitePress lists the pages after it has loaded this file. Its search covers only pages that are files.
writePackagePages(repository.root);

/** The playground is no page of VitePress. With a target, the router leaves the link to the browser. */
function playground(text: string, language: string): DefaultTheme.NavItem {
  return { text, link: `/playground/?lang=${language}`, target: '_self' };
}

/** Chinese has no spaces between words. The browser gets this function as text, so it must use nothing outside of itself. */
function tokenize(text: string): string[] {
  const segments = new Intl.Segmenter('zh', { granularity: 'word' }).segment(text);
  return [...segments].filter((one) => one.isWordLike).map((one) => one.segment);
}

export default defineConfig({
  title: 'slotmesh',
  description: 'Redis Cluster in TypeScript',
  srcExclude: ['api/**'],
  rewrites: sitePath,
  // Without labels the theme shows no menu of languages. Its links would be dead on the pages of the manual, which has one language.
  locales: {
    root: { label: '', lang: 'en' },
    zh: {
      label: '',
      lang: 'zh-Hans',
      link: '/zh/handbook/',
      themeConfig: {
        ...CHINESE_THEME,
        nav: [
          { text: '使用文档（英文）', link: '/' },
          { text: '手册', link: '/zh/handbook/', activeMatch: '^/zh/handbook/' },
          playground('演练场', 'zh'),
          { component: 'LanguageSwitch' },
        ],
        sidebar: handbookSidebar(repository, 'zh/handbook'),
      },
    },
  },
  themeConfig: {
    nav: [
      { text: 'Manual', link: '/', activeMatch: '^/(?!handbook/|packages/)' },
      { text: 'Packages', link: '/packages/', activeMatch: '^/packages/' },
      { text: 'Handbook', link: '/handbook/', activeMatch: '^/handbook/' },
      playground('Playground', 'en'),
      { component: 'LanguageSwitch' },
    ],
    sidebar: {
      '/handbook/': handbookSidebar(repository, 'handbook'),
      '/packages/': packagesSidebar(repository),
      '/': manualSidebar(repository),
    },
    outline: [2, 3],
    socialLinks: [{ icon: 'github', link: repository.url }],
    search: {
      provider: 'local',
      options: {
        locales: { zh: CHINESE_SEARCH },
        miniSearch: { options: { tokenize }, searchOptions: { combineWith: 'AND' } },
      },
    },
  },
  markdown: {
    anchor: { slugify: anchorOf },
    // Braces are hash tags here, not attributes.
    attrs: { disable: true },
    config: (md) => adaptMarkdown(md, repository),
  },
  // scripts/site.mjs puts the playground there.
  vite: { publicDir: '.vitepress/cache/public' },
  transformHead: ({ siteData }) => [
    ['link', { rel: 'icon', href: `${siteData.base}playground/icon.svg` }],
  ],
  transformPageData({ relativePath, frontmatter }) {
    // The sidebar lists the questions, and a scenario needs the width.
    if (relativePath.includes('handbook/')) {
      Object.assign(frontmatter, { aside: false, pageClass: 'handbook' });
    }
  },
  buildEnd({ outDir, site }) {
    const problems = checkSite(outDir, site.base);
    if (problems.length > 0) throw new Error(`the site has bad links:\n${problems.join('\n')}`);
  },
});
