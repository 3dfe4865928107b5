// Leads to the same page in the other language. Only the handbook has two, so the manual leads to the Chinese handbook's first page.

import { useData, withBase } from 'vitepress';
import { defineComponent, h } from 'vue';

export const LanguageSwitch = defineComponent(
  () => {
    const { page } = useData();
    return () => {
      const path = page.value.relativePath.replace(/(index)?\.md$/, (_, is) => (is ? '' : '.html'));
      const chinese = path.startsWith('handbook/') ? `zh/${path}` : 'zh/handbook/';
      const [text, lang, target] = path.startsWith('zh/')
        ? ['English', 'en', path.slice('zh/'.length)]
        : ['中文', 'zh-Hans', chinese];
      return h('a', { class: 'language-switch', lang, href: withBase(`/${target}`) }, text);
    };
  },
  // The theme sets it in the menu of small screens.
  { props: ['screenMenu'] },
);
