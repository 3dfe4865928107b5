import { render } from 'preact';
import { Dashboard } from './dashboard.tsx';
import { serverSource } from './server-source.ts';

render(<Dashboard source={serverSource} />, document.body);
