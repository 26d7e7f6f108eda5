// Makes `Request` and `Response` usable in a process that cannot run WebAssembly, such as one under `ulimit -v`.

declare const WebAssembly: { readonly Memory: new (pages: { readonly initial: number }) => unknown };

/**
 * When Node.js 20 or 22 first loads these classes, it also prepares the WebAssembly parser of `fetch`, and a failure
 * ends the process as an unhandled rejection. After this call, only calls of `fetch` fail, which we never make.
 */
export function preloadFetchClasses(): void {
	// Promise hooks slow down all later promises, so they are used only if they are needed.
	if (canRunWebAssembly()) return;
	const promises: Promise<unknown>[] = [];
	const stop = process.getBuiltinModule('node:v8').promiseHooks.onInit((promise) => promises.push(promise));
	try {
		Reflect.get(globalThis, 'Response');
	} finally {
		stop();
	}
	for (const promise of promises) promise.catch(() => undefined);
}

/** Each WebAssembly memory reserves 10 GiB of address space. */
function canRunWebAssembly(): boolean {
	try {
		new WebAssembly.Memory({ initial: 0 });
		return true;
	} catch {
		return false;
	}
}
