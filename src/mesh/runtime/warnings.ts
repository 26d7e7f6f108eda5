// Delivers the warnings of a node to the option `onWarning`.

import { errorDetail } from '../api/errors.ts';
import type { MeshOptions } from '../api/mesh.ts';
import { detached } from './async-context.ts';
import type { Runtime } from './runtime.ts';

/** If the callback fails, the warning and the failure become warnings of the runtime, so neither is lost. */
export function warnThrough(onWarning: NonNullable<MeshOptions['onWarning']>, runtime: Runtime): Runtime['warn'] {
	return (message, options) =>
		detached(async () => {
			// The callback may use the node, which can be in the middle of a step.
			await undefined;
			try {
				await onWarning({ ...options, message });
			} catch (error) {
				runtime.warn(message, options);
				runtime.warn('onWarning failed', { code: 'MESH_LISTENER_FAILED', detail: errorDetail(error) });
			}
		});
}
