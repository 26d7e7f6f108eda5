// The options of the health check of the local service.

import { withoutSecrets } from '../../src/redaction/index.ts';
import { duration, hostPort, integer, type Kind } from './kinds.ts';
import type { Options } from './option.ts';
import type { OptionName } from './types.ts';

export const HEALTH_OPTIONS: Options<Extract<OptionName, `healthCheck.${string}`>> = {
	'healthCheck.http': {
		env: 'LONGBOW_HEALTH_CHECK_HTTP',
		flag: '--health-check-http',
		kind: httpUrl(),
		default: undefined,
		defaultText: 'none',
		about:
			'URL of your own service that must answer GET with status 200 to 399. Until it does, this node has weight 0.',
	},
	'healthCheck.tcp': {
		env: 'LONGBOW_HEALTH_CHECK_TCP',
		flag: '--health-check-tcp',
		kind: hostPort({ host: 'localhost' }),
		default: undefined,
		defaultText: 'none',
		about: 'Address of your own service that must accept connections, instead of an HTTP check.',
	},
	'healthCheck.interval': {
		env: 'LONGBOW_HEALTH_CHECK_INTERVAL',
		flag: '--health-check-interval',
		kind: duration(10, 3_600_000),
		default: 1_000,
		about: 'Time from the start of one health check to the start of the next.',
	},
	'healthCheck.timeout': {
		env: 'LONGBOW_HEALTH_CHECK_TIMEOUT',
		flag: '--health-check-timeout',
		kind: duration(10, 3_600_000),
		default: undefined,
		defaultText: 'the interval',
		about: 'Time after which a health check without a response fails.',
	},
	'healthCheck.failureThreshold': {
		env: 'LONGBOW_HEALTH_CHECK_FAILURE_THRESHOLD',
		flag: '--health-check-failure-threshold',
		kind: integer(1, 1_000),
		default: 3,
		about: 'Consecutive failed health checks after which this node has weight 0.',
	},
	'healthCheck.successThreshold': {
		env: 'LONGBOW_HEALTH_CHECK_SUCCESS_THRESHOLD',
		flag: '--health-check-success-threshold',
		kind: integer(1, 1_000),
		default: 1,
		about: 'Consecutive successful health checks after which this node has its weight.',
	},
};

/** Credentials are rejected, because the URL is logged. */
function httpUrl(): Kind<string> {
	const allowed = 'an http or https URL without credentials, for example http://localhost:3000/healthz';
	return {
		name: 'url',
		allowed,
		parse(given) {
			if (typeof given !== 'string' || !/^https?:\/\/[^\s/]\S{0,2047}$/i.test(given) || !URL.canParse(given)) {
				return { allowed };
			}
			const { username, password, port } = new URL(given);
			return username === '' && password === '' && port !== '0' ? { value: given } : { allowed };
		},
		format: withoutSecrets,
	};
}
