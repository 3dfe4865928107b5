// Renders Markdown that was written for the repository.

import type { MarkdownRenderer } from 'vitepress';
import { type Repository, scenarioOf, siteLink } from './links.ts';

/** Adapts the links, draws `mermaid` blocks as GitHub does, and turns a paragraph that ends with the link to a scenario into its player. */
export function adaptMarkdown(md: MarkdownRenderer, repository: Repository): void {
  md.core.ruler.push('diagrams', ({ tokens }) => {
    for (const token of tokens) {
      if (token.type !== 'fence' || token.info !== 'mermaid') continue;
      token.type = 'html_block';
      token.content = `<MermaidDiagram source="${md.utils.escapeHtml(token.content)}" />\n`;
    }
  });
  md.core.ruler.push('repository-links', ({ tokens, env }) => {
    for (const [i, { children }] of tokens.entries()) {
      for (const token of children ?? []) {
        // Vue would evaluate double braces.
        if (token.type === 'code_inline') token.attrSet('v-pre', '');
        const link = token.attrGet('href');
        if (token.type !== 'link_open' || link === null) continue;
        const href = siteLink(repository, env.relativePath, link);
        token.attrSet('href', href);
        const scenario = scenarioOf(env.relativePath, link);
        if (scenario === null || children?.at(-1)?.type !== 'link_close') continue;
        const [open, inline, close] = tokens.slice(i - 1, i + 2);
        open.tag = 'ScenarioPlayer';
        close.tag = 'ScenarioPlayer';
        open.attrSet('name', scenario);
        open.attrSet('source', href);
        open.attrSet('title', children.at(-2)?.content ?? scenario);
        inline.children = [];
      }
    }
  });
}
