import type { Theme } from 'vitepress';
import DefaultTheme from 'vitepress/theme';
import { LanguageSwitch } from './language-switch.ts';
import { MermaidDiagram } from './mermaid-diagram.ts';
import { ScenarioPlayer } from './scenario-player.ts';
import './site.css';

export default {
  extends: DefaultTheme,
  enhanceApp({ app }) {
    app.component('LanguageSwitch', LanguageSwitch);
    app.component('MermaidDiagram', MermaidDiagram);
    app.component('ScenarioPlayer', ScenarioPlayer);
  },
} satisfies Theme;
