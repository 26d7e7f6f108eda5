// A NestJS module that runs each tick of a `@Cron` method in one process.
//
// `SchedulerRegistry` does not list these jobs, but `mesh.status.jobs` does. The options `waitForCompletion` and
// `threshold` have no effect.

import { Inject, Module } from '@nestjs/common';
import { DiscoveryModule, DiscoveryService, MetadataScanner, ModuleRef } from '@nestjs/core';
import { type CronOptions, ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { Cron } from 'croner';
import type { Mesh } from 'longbow-mesh';

type CronMethod = CronOptions & { cronTime: string | Date; initialDelay?: number; run(): unknown };

// NestJS must never start these methods itself: each tick until they were stopped would run in every process.
@Module({ imports: [DiscoveryModule, ScheduleModule.forRoot({ cronJobs: false })] })
export class MeshScheduleModule {
	@Inject(DiscoveryService) readonly discovery!: DiscoveryService;
	@Inject(ModuleRef) readonly modules!: ModuleRef;
	readonly #timers: NodeJS.Timeout[] = [];

	get #mesh(): Mesh {
		return this.modules.get('MESH', { strict: false });
	}

	onApplicationBootstrap(): void {
		if (this.discovery.getProviders().filter(({ token }) => token === SchedulerRegistry).length > 1)
			throw new Error('remove ScheduleModule.forRoot(): it would also run each @Cron method in every process');
		for (const [name, { cronTime, timeZone, utcOffset, initialDelay, run }] of findCronMethods(this.discovery)) {
			const cron = new Cron(cronTime, { timezone: timeZone, utcOffset, sloppyRanges: true });
			cron.nextRun(); // throws for an unknown time zone
			const start = () => this.#mesh.schedule(name, (after) => cron.nextRun(after), run);
			if (initialDelay) this.#timers.push(setTimeout(start, initialDelay));
			else start();
		}
	}

	onModuleDestroy(): void {
		for (const timer of this.#timers) clearTimeout(timer);
	}
}

function findCronMethods(discovery: DiscoveryService): Map<string, CronMethod> {
	const singletons = [...discovery.getControllers(), ...discovery.getProviders()]
		.filter((wrapper) => wrapper.instance && wrapper.isDependencyTreeStatic())
		.map(({ instance }) => instance);
	const found = new Map<string, CronMethod>();
	for (const instance of new Set(singletons)) {
		for (const key of new MetadataScanner().getAllMethodNames(Object.getPrototypeOf(instance))) {
			const options = Reflect.getMetadata('SCHEDULE_CRON_OPTIONS', Object(instance[key]));
			if (!options || options.disabled) continue;
			// NestJS would give an unnamed method a random name, which differs between processes.
			const name = options.name || `${instance.constructor.name}.${key}`;
			if (found.has(name)) throw new Error(`two @Cron methods are named ${name}: give one of them another name`);
			found.set(name, { ...options, run: () => instance[key]() });
		}
	}
	return found;
}
