// Vitest runs this before each test file. What it imports is loaded once per worker.

import '../lib/register-ts.mjs';
import './equal-bytes.ts';
import './source-lines.ts';
import fc from 'fast-check';
import { SEED } from '../lib/seed.mjs';
import { hideExtraCertificates } from './extra-certificates.ts';
import { noteFileCpu } from './file-cpu.ts';

fc.configureGlobal({ seed: SEED });
hideExtraCertificates();
noteFileCpu();
