// A scenario of the handbook. The playground is loaded into the page when the reader asks for it.

import { useData, withBase } from 'vitepress';
import { defineComponent, h, onUnmounted, ref } from 'vue';

const WORDS = {
  en: { run: 'Run', close: 'Close', tab: 'New tab', source: 'Source' },
  zh: { run: '运行', close: '关闭', tab: '新标签页', source: '源文件' },
};

/** The player that is open. There is only one, because each runs a whole cluster. */
const running = ref<symbol | null>(null);

export const ScenarioPlayer = defineComponent(
  (props: { name: string; title: string; source: string }) => {
    const { lang } = useData();
    const self = Symbol();
    const close = (): void => {
      if (running.value === self) running.value = null;
    };
    const open = (): void => {
      running.value = self;
    };
    onUnmounted(close);

    return () => {
      const language = lang.value.startsWith('zh') ? 'zh' : 'en';
      const words = WORDS[language];
      const url = withBase(`/playground/?scenario=${props.name}&lang=${language}`);
      const isOpen = running.value === self;
      const button = { type: 'button', 'aria-expanded': isOpen, onClick: isOpen ? close : open };
      return h('div', { class: ['scenario', { open: isOpen }] }, [
        h('div', { class: 'scenario-bar' }, [
          h('button', button, [h('span', isOpen ? words.close : words.run), ' ', props.title]),
          h('a', { href: url, target: '_blank' }, words.tab),
          h('a', { href: props.source, target: '_blank', rel: 'noreferrer' }, words.source),
        ]),
        isOpen && h('iframe', { src: url, title: props.title, onVnodeMounted: reveal }),
      ]);
    };
  },
  { props: ['name', 'title', 'source'] },
);

function reveal({ el }: { el: unknown }): void {
  (el as Element).parentElement?.scrollIntoView();
}
