// One request by key ends or blocks at most two real processes.

import { it } from 'vitest';
import { repository } from '../package/installed.ts';
import { checkHarmfulRequest, HARMS } from '../support/harmful-request.ts';

it.each(HARMS)('a request by key that causes %s reaches two members', (harm) => checkHarmfulRequest(repository, harm));
