// A NestJS application with `@Cron` methods, whose start lasts until the test lets it finish.

import 'reflect-metadata';
import { setTimeout as sleep } from 'node:timers/promises';
import { Inject, Injectable, Module, Scope } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Cron, Interval, ScheduleModule } from '@nestjs/schedule';
import { createMesh, type Mesh, runService } from 'longbow-mesh';
import { MeshScheduleModule } from '../../../examples/recipes/nest-schedule.ts';
import { options, serve } from './commands.ts';

const EVERY_SECOND = '* * * * * *';
const runs: { job: string; dueAt?: string | null }[] = [];

function neverRuns(): never {
	throw new Error('this method must not run');
}

@Injectable()
class Reports {
	@Inject('MESH') readonly mesh!: Mesh;

	record(job: string): void {
		runs.push({ job, dueAt: this.mesh.status.jobs?.find(({ key }) => key === job)?.schedule?.lastDueAt });
	}

	@Cron(EVERY_SECOND)
	unnamed(): void {
		this.record('Reports.unnamed');
	}

	@Cron(EVERY_SECOND, { name: 'failing', initialDelay: 10 })
	async fail(): Promise<void> {
		this.record('failing');
		await sleep(1);
		throw new Error('the printer is on fire');
	}

	@Interval(100)
	poll(): void {
		this.record('interval');
	}
}

/** These methods never run during a test, which reads their due times instead. */
@Injectable()
class Calendar {
	@Cron('0 9 1 1 *', { timeZone: process.env.ZONE ?? 'Asia/Tokyo' })
	zoned(): void {
		neverRuns();
	}

	@Cron('0 9 1 1 *', { utcOffset: -210, name: process.env.RENAME })
	offset(): void {
		neverRuns();
	}

	@Cron(new Date('2100-01-01T00:00Z'))
	once(): void {
		neverRuns();
	}

	@Cron(EVERY_SECOND, { disabled: true })
	disabled(): void {
		neverRuns();
	}

	@Cron(EVERY_SECOND, { initialDelay: 3_600_000 })
	delayed(): void {
		neverRuns();
	}
}

@Injectable({ scope: Scope.REQUEST })
class PerRequest {
	@Cron(EVERY_SECOND)
	ignored(): void {
		neverRuns();
	}
}

let finishStart: () => void;
const slowStart = new Promise<void>((resolve) => (finishStart = resolve));

@Module({
	imports: process.env.KEEP_MODULE ? [MeshScheduleModule, ScheduleModule.forRoot()] : [MeshScheduleModule],
	providers: [
		{ provide: 'MESH', useFactory: () => createMesh({ ...options, weight: 0 }) },
		{ provide: 'ALIAS', useExisting: Calendar },
		Reports,
		Calendar,
		PerRequest,
	],
})
class AppModule {
	@Inject('MESH') readonly mesh!: Mesh;

	async onApplicationBootstrap(): Promise<void> {
		await this.mesh.ready({ members: options.seeds ? 2 : 1 });
		serve({
			runs: () => runs,
			dueTimes: () => Object.fromEntries(this.mesh.status.jobs!.map((job) => [job.key, job.schedule!.nextDueAt])),
			finishStart,
			close: () => {
				stop.abort();
				return ended;
			},
		});
		await slowStart;
		await this.mesh.setWeight(1);
	}
}

const stop = new AbortController();
const ended = NestFactory.createApplicationContext(AppModule, { logger: ['warn', 'error'] }).then(async (app) => {
	await runService(app.get('MESH'), { signal: stop.signal });
	await app.close();
});
