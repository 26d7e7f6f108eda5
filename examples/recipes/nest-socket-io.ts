// A NestJS gateway that shares its rooms with those of all members.

import 'reflect-metadata';
import { Global, type INestApplication, Inject, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { IoAdapter } from '@nestjs/platform-socket.io';
import { WebSocketGateway, WebSocketServer } from '@nestjs/websockets';
import { createMesh, type Mesh, runService } from 'longbow-mesh';
import { createAdapter } from 'longbow-mesh/socket.io';
import type { Namespace } from 'socket.io';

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

@WebSocketGateway({ namespace: 'chat' })
class ChatGateway {
	@WebSocketServer() readonly chat!: Namespace;

	handleConnection() {
		this.announce().catch(console.error);
	}

	handleDisconnect() {
		this.announce().catch(console.error);
	}

	async announce() {
		this.chat.emit('online', (await this.chat.fetchSockets()).length);
	}
}

@Module({ imports: [MeshModule], providers: [ChatGateway] })
class AppModule {}

class MeshIoAdapter extends IoAdapter {
	readonly #mesh: Mesh;

	constructor(app: INestApplication, mesh: Mesh) {
		super(app);
		this.#mesh = mesh;
	}

	override createIOServer(port: number, options?: object) {
		return super.createIOServer(port, { ...options, adapter: createAdapter(this.#mesh) });
	}
}

const app = await NestFactory.create(AppModule, { logger: ['warn', 'error'] });
const mesh = app.get<Mesh>('MESH');
app.useWebSocketAdapter(new MeshIoAdapter(app, mesh));
await app.init();
await mesh.setWeight(1);
await runService(mesh, {
	listen: () => app.listen(Number(PORT || 3000), HOST),
	close: () => app.get(ChatGateway).chat.server.close(), // runs handleDisconnect while the node still works
	drainMs: DRAIN_MS ? Number(DRAIN_MS) : undefined,
});
await app.close();
