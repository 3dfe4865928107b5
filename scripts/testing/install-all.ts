// Installs the programs that tests need, before several runs of vitest start side by side.

import { installPrograms } from './global-setup.ts';

installPrograms();
