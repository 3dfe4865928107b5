// Draws a `mermaid` block in the site's light or dark theme. Mermaid is large, so only pages with a diagram load it.

import url from '@mermaid-js/tiny/dist/mermaid.tiny.js?url';
import { useData } from 'vitepress';
import { defineComponent, h, onMounted, ref, watchEffect } from 'vue';

/** The global that the script defines. */
declare const mermaid: {
  initialize(config: object): void;
  render(id: string, source: string): Promise<{ svg: string }>;
};

let loaded: Promise<unknown> | undefined;
let count = 0;

async function draw(source: string, isDark: boolean): Promise<string> {
  loaded ??= new Promise((onload, onerror) => {
    document.head.append(
      Object.assign(document.createElement('script'), { src: url, onload, onerror }),
    );
  });
  await loaded;
  mermaid.initialize({
    startOnLoad: false,
    theme: isDark ? 'dark' : 'default',
    fontFamily: 'Arial, sans-serif',
    sequence: { mirrorActors: false, width: 120, height: 44, actorMargin: 30, diagramMarginX: 4 },
  });
  return (await mermaid.render(`diagram-${count++}`, source)).svg;
}

export const MermaidDiagram = defineComponent(
  (props: { source: string }) => {
    const { isDark } = useData();
    const svg = ref('');
    onMounted(() =>
      watchEffect(async () => {
        svg.value = await draw(props.source, isDark.value);
      }),
    );
    return () =>
      svg.value === ''
        ? h('pre', { class: 'diagram' }, props.source)
        : h('div', { class: 'diagram', innerHTML: svg.value });
  },
  { props: ['source'] },
);
