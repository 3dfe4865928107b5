import { render } from 'preact';
import { Dashboard } from './dashboard.tsx';
import { DataPage } from './data/data-page.tsx';
import { serverSource } from './server-source.ts';

render(<Dashboard source={serverSource} dataPage={DataPage} />, document.body);
