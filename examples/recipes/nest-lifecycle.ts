// A service on NestJS. The owner of a product answers every request for its price.

import 'reflect-metadata';
import {
	Controller,
	Get,
	Global,
	Inject,
	Injectable,
	Module,
	Param,
	ServiceUnavailableException,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { createMesh, type Mesh, runService } from 'longbow-mesh';
import pg from 'pg';

const { NAME: name, MESH_SEEDS, HOST = '127.0.0.1', PORT, GOSSIP_PORT, DRAIN_MS } = process.env;
const options = { name, bindHost: HOST, port: Number(GOSSIP_PORT || 7946), seeds: MESH_SEEDS?.split(',') };

@Global()
@Module({
	providers: [{ provide: 'MESH', useFactory: () => createMesh({ ...options, weight: 0 }) }],
	exports: ['MESH'],
})
class MeshModule {
	@Inject('MESH') readonly mesh!: Mesh;

	// NestJS calls this hook after it has closed its server, so the last requests can still use the node.
	async onApplicationShutdown() {
		await this.mesh.leave().catch((error) => {
			if (error.code !== 'MESH_STOPPED') throw error;
		});
	}
}

@Injectable()
class Prices {
	@Inject('MESH') readonly mesh!: Mesh;
	readonly database = new pg.Pool({ connectionTimeoutMillis: 2_000, statement_timeout: 4_000, query_timeout: 5_000 });

	async onModuleInit() {
		this.database.on('error', console.error);
		await this.database.query('SELECT FROM products LIMIT 1');
		this.mesh.handle('price', (message) => this.load(message.text()));
	}

	async onApplicationShutdown() {
		await this.database.end();
	}

	async load(id: string): Promise<unknown> {
		return (await this.database.query('SELECT price FROM products WHERE id = $1', [id])).rows[0];
	}
}

@Controller()
class PricesController {
	@Inject('MESH') readonly mesh!: Mesh;

	@Get('readyz')
	ready(): void {
		if (!this.mesh.readiness.ready) throw new ServiceUnavailableException();
	}

	@Get(':id')
	async price(@Param('id') id: string): Promise<unknown> {
		// The handler can run on more than one member, so the request must be safe to repeat.
		return (await this.mesh.requestByKey(id, 'price', id)).json();
	}
}

@Module({ imports: [MeshModule], providers: [Prices], controllers: [PricesController] })
class AppModule {}

const app = await NestFactory.create(AppModule, { logger: ['warn', 'error'] });
const mesh = app.get<Mesh>('MESH');
await app.init();
await mesh.setWeight(1);
await runService(mesh, {
	listen: () => app.listen(Number(PORT || 3000), HOST),
	drainMs: DRAIN_MS ? Number(DRAIN_MS) : undefined,
});
await app.close();
