// A NestJS module that runs each tick of a `@Cron` method in one process.
//
// It needs croner, and @nestjs/schedule 4.1 or newer. Import it in the place of `ScheduleModule.forRoot()`, and remove
// the locks that only choose a process. A tick can still run twice, as in a partition, so keep a lock or a unique key
// where that would do harm. Check these points when you switch:
// - The key of a schedule is the method's `name`, or else `Class.method`, and must be unique in the mesh. Give a method
//   a `name` if a bundler renames classes, or if another service has the same class.
// - Only processes that have the method and a weight above 0 run it, so do not omit `setWeight(1)`. To keep it on some
//   of them, call `schedule` on a group.
// - Without `timeZone` or `utcOffset`, all processes need the same local time zone.
//
// The methods also behave differently in a few ways:
// - A tick waits for the previous run, and ticks that pile up become one run. The options `waitForCompletion` and
//   `threshold` have no effect.
// - An error becomes the warning `MESH_LISTENER_FAILED`, and does not reach the logger of NestJS.
// - croner computes the due times, and gives the same ones for every `CronExpression`. It rejects some presets, such as
//   `@weekdays`. To leave the day of the month or of the week open, write `*`. With a full range such as `1-31` or
//   `0-6`, the job runs every day, even if the other field names one day.
// - `SchedulerRegistry` does not list these jobs, but `mesh.status.jobs` does.
// - `@Interval`, `@Timeout` and jobs that you add to `SchedulerRegistry` still run in every process.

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
