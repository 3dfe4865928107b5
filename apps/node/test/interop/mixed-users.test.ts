// Nodes of 0.7.0 compare whole tables of users, and read no file with appended changes. Both releases still keep the same users.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { eventually } from '../../../../scripts/testing/eventually.ts';
import { describeIfInstalled } from '../../../../scripts/testing/installed.ts';
import { testFolder } from '../../../../scripts/testing/lifetimes.ts';
import { buildReleasedServer, hasRelease } from '../../../../scripts/testing/released-server.ts';
