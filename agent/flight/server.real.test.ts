// The status API over real connections on loopback.

import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, isIPv6 } from 'node:net';
import {
	Client,
	type ClientReadableStream,
	credentials,
	Server,
	ServerCredentials,
	type ServerWritableStream,
	type ServiceDefinition,
	type ServiceError,
	status,
} from '@grpc/grpc-js';
import { afterEach, describe, expect, it } from 'vitest';
import { ACTIONS } from '../../src/serve/actions/index.ts';
import { callAction } from '../../src/serve/flight/index.ts';
import { COMMANDS, callFlight, closeAll, opens, serveFlight } from '../../test/support/flight-server.ts';
import { FLIGHT, HEALTH, reflectionProtocol } from './protocols.ts';
import type { FlightServer } from './server.ts';
import { loadProtocol } from './services.ts';

afterEach(closeAll);

interface Outcome {
	readonly first?: object;
	readonly error?: ServiceError;
}

/** Calls any method by its definition; `first` is the first message of the answer. */
function raw(server: FlightServer, service: ServiceDefinition, name: string, request: object): Promise<Outcome> {
	const client = clientOf(server);
	const method = methodOf(service, name);
	const { path, requestSerialize: serialize, responseDeserialize: deserialize } = method;
	return new Promise((resolve) => {
		if (!method.responseStream) {
			client.makeUnaryRequest(path, serialize, deserialize, request, (error, first) =>
				resolve(error ? { error } : { first: first as object }),
			);
			return;
		}
		let stream: ClientReadableStream<unknown>;
		if (method.requestStream) {
			const duplex = client.makeBidiStreamRequest(path, serialize, deserialize);
			duplex.write(request);
			stream = duplex;
		} else {
			stream = client.makeServerStreamRequest(path, serialize, deserialize, request);
		}
		// `on`, not `once`: cancelling ends in an error, too.
		stream.on('error', (error: ServiceError) => resolve({ error }));
		stream.on('data', (first: object) => {
			resolve({ first });
			stream.cancel();
		});
	});
}

function clientOf({ address }: FlightServer): Client {
	const client = new Client(address, credentials.createInsecure());
	opens(() => client.close());
	return client;
}

function methodOf(service: ServiceDefinition, name: string): NonNullable<ServiceDefinition[string]> {
	return service[name] as NonNullable<ServiceDefinition[string]>;
}

function definition(file: Parameters<typeof loadProtocol>[0]): ServiceDefinition {
	return [...loadProtocol(file).services.values()][0] as ServiceDefinition;
}

/** Proxies connections to the server from another source address. */
async function sidecar({ address }: FlightServer): Promise<FlightServer> {
	const port = Number(address.split(':').at(-1));
	const forwarder = createServer((socket) => {
		const onward = connect({ host: '127.0.0.1', port, localAddress: '127.0.0.6' });
		socket.on('error', () => onward.destroy()).pipe(onward);
		onward.on('error', () => socket.destroy()).pipe(socket);
	}).listen(0, '127.0.0.1');
	await once(forwarder, 'listening');
	opens(() => void forwarder.close());
	return { address: `127.0.0.1:${(forwarder.address() as AddressInfo).port}` } as FlightServer;
}

describe('the admin token', () => {
	it('is required from a caller behind a service mesh sidecar', async () => {
		const server = await sidecar(await serveFlight({ adminToken: () => 'secret' }));
		expect(await callFlight(server, 'MeshIdentity')).toMatchObject({ ID: 'b' });
		await expect(callFlight(server, 'MeshLeave')).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
		await expect(callFlight(server, 'MeshLeave', undefined, 'guess')).rejects.toMatchObject({
			code: 'PERMISSION_DENIED',
		});
		expect(await callFlight(server, 'MeshLeave', undefined, 'secret')).toMatchObject({ told: 2 });
		// Authorization is checked before the arguments.
		const changing = ACTIONS.filter(({ mutating }) => mutating === true).map(({ type }) => type);
		expect(changing).toEqual(['MeshJoin', 'MeshLeave', 'MeshPublish', 'MeshQuery', 'MeshHear', 'MeshTags']);
		for (const type of changing) {
			const refused = callFlight(server, type, {}, 'guess');
			await expect(refused, type).rejects.toMatchObject({ code: 'PERMISSION_DENIED' });
		}
	});

	it('cannot be empty', async () => {
		await expect(serveFlight({ adminToken: () => '' })).rejects.toThrow(RangeError);
	});
});

describe('other Flight methods', () => {
	it('lists the actions', async () => {
		const { first } = await raw(await serveFlight(), definition(FLIGHT), 'ListActions', {});
		expect(first).toEqual({ type: ACTIONS[0]?.type, description: ACTIONS[0]?.description });
	});

	it.each(Object.keys(definition(FLIGHT)).filter((method) => !['DoAction', 'ListActions'].includes(method)))(
		'%s is UNIMPLEMENTED with an explanation',
		async (method) => {
			const { error } = await raw(await serveFlight(), definition(FLIGHT), method, {});
			expect(error).toMatchObject({ code: status.UNIMPLEMENTED, details: expect.stringContaining('has no data') });
		},
	);

	it('rejects a message that is too large', async () => {
		const body = { addresses: ['x'.repeat(100_000)] };
		await expect(callFlight(await serveFlight(), 'MeshJoin', body)).rejects.toMatchObject({
			code: 'RESOURCE_EXHAUSTED',
		});
	});
});

describe('health', () => {
	it('is SERVING for the server and for each service, NOT_FOUND for others', async () => {
		const server = await serveFlight();
		for (const service of ['', 'arrow.flight.protocol.FlightService', 'grpc.health.v1.Health']) {
			expect((await raw(server, definition(HEALTH), 'Check', { service })).first).toEqual({ status: 'SERVING' });
		}
		const { error } = await raw(server, definition(HEALTH), 'Check', { service: 'x' });
		expect(error?.code).toBe(status.NOT_FOUND);
	});

	it('lists all services', async () => {
		const { first } = await raw(await serveFlight(), definition(HEALTH), 'List', {});
		const { statuses } = first as { readonly statuses: readonly { readonly key: string; readonly value: object }[] };
		expect(statuses.map(({ key }) => key)).toEqual(expect.arrayContaining(['', 'arrow.flight.protocol.FlightService']));
		expect(new Set(statuses.map(({ value }) => JSON.stringify(value)))).toEqual(new Set(['{"status":"SERVING"}']));
	});

	it('ends a watch when the server closes', async () => {
		const server = await serveFlight();
		const { path, requestSerialize, responseDeserialize } = methodOf(definition(HEALTH), 'Watch');
		const request = { service: '' };
		const watch = clientOf(server).makeServerStreamRequest(path, requestSerialize, responseDeserialize, request);
		const seen: object[] = [];
		for await (const message of watch) {
			seen.push(message);
			if (seen.length === 1) void server.close();
		}
		expect(seen).toEqual([{ status: 'SERVING' }, { status: 'NOT_SERVING' }]);
	});
});

describe.each(['v1', 'v1alpha'] as const)('reflection %s', (version) => {
	const ask = async (request: object) => {
		const method = definition(reflectionProtocol(version));
		return (await raw(await serveFlight(), method, 'ServerReflectionInfo', request)).first;
	};

	it('lists the services', async () => {
		const answer = await ask({ host: 'h', list_services: '*' });
		expect(answer).toMatchObject({
			valid_host: 'h',
			list_services_response: {
				service: [
					{ name: 'arrow.flight.protocol.FlightService' },
					{ name: 'grpc.health.v1.Health' },
					{ name: 'grpc.reflection.v1.ServerReflection' },
					{ name: 'grpc.reflection.v1alpha.ServerReflection' },
				],
			},
		});
	});

	it.each([
		{ file_containing_symbol: 'arrow.flight.protocol.FlightService' },
		{ file_containing_symbol: 'arrow.flight.protocol.FlightService.DoAction' },
		{ file_containing_symbol: 'arrow.flight.protocol.FlightDescriptor.DescriptorType' },
		{ file_by_filename: 'arrow_flight_protocol.proto' },
	])('returns the file descriptor for %j', async (request) => {
		expect(await ask(request)).toMatchObject({
			file_descriptor_response: { file_descriptor_proto: [loadProtocol(FLIGHT).descriptor] },
		});
	});

	it.each([
		{ file_containing_symbol: 'arrow.flight.protocol.Nothing' },
		{ file_by_filename: 'nothing.proto' },
		{ all_extension_numbers_of_type: 'arrow.flight.protocol.Action' },
		{ file_containing_extension: { containing_type: 'x', extension_number: 1 } },
	])('answers %j with NOT_FOUND', async (request) => {
		expect(await ask(request)).toMatchObject({ error_response: { error_code: status.NOT_FOUND } });
	});
});

describe('a bad client', () => {
	it.each([
		['an HTTP/1.1 request', Buffer.from('GET / HTTP/1.1\r\nHost: x\r\n\r\n')],
		['bytes of no meaning', Buffer.alloc(4_096, 0xa5)],
		['a preface followed by garbage', Buffer.from(`PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${'\xff'.repeat(99)}`, 'latin1')],
	])('that sends %s does not disturb the others', async (_case, bytes) => {
		const server = await serveFlight();
		const { hostname, port } = new URL(`http://${server.address}`);
		const socket = connect(Number(port), hostname);
		socket.on('error', () => undefined); // a reset is as good as an end
		socket.resume().write(bytes);
		await once(socket, 'close');
		expect(await callFlight(server, 'MeshIdentity')).toMatchObject({ ID: 'b' });
	});

	it('that resets its connection immediately does not affect other clients', async () => {
		const server = await serveFlight();
		const { hostname, port } = new URL(`http://${server.address}`);
		const socket = connect(Number(port), hostname);
		await once(socket, 'connect');
		socket.resetAndDestroy();
		expect(await callFlight(server, 'MeshIdentity')).toMatchObject({ ID: 'b' });
	});

	it('that pipelines reflection requests gets every response once it reads', async () => {
		const server = await serveFlight();
		const method = methodOf(definition(reflectionProtocol('v1')), 'ServerReflectionInfo');
		const { path, requestSerialize, responseDeserialize } = method;
		const stream = clientOf(server).makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
		const questions = 500;
		for (let i = 0; i < questions; i++) stream.write({ file_containing_symbol: 'arrow.flight.protocol.Action' });
		stream.end();
		expect(await callFlight(server, 'MeshIdentity')).toMatchObject({ ID: 'b' });
		let answers = 0;
		for await (const answer of stream) {
			expect(answer).toHaveProperty('file_descriptor_response');
			answers++;
		}
		expect(answers).toBe(questions);
	});
});

describe('createFlightServer', () => {
	it('rejects with the system error code when the port is in use', async () => {
		const { address } = await serveFlight();
		await expect(serveFlight({ address })).rejects.toMatchObject({
			code: 'EADDRINUSE',
			message: expect.stringContaining(`cannot listen on ${address}`),
		});
	});

	it('rejects with the system error code when the name does not resolve', async () => {
		await expect(serveFlight({ address: 'nowhere.invalid:0' })).rejects.toMatchObject({
			code: expect.stringMatching(/^E[A-Z]+/),
			message: expect.stringContaining('cannot listen on nowhere.invalid:0'),
		});
	});

	it('listens on each address of a name', async () => {
		const server = await serveFlight({ address: 'localhost:0' });
		const port = server.address.split(':').at(-1);
		for (const { address } of await lookup('localhost', { all: true })) {
			const at = { ...server, address: `${isIPv6(address) ? `[${address}]` : address}:${port}` };
			expect(await callFlight(at, 'MeshIdentity')).toMatchObject({ ID: 'b' });
		}
	});

	it('serves concurrent calls directly after the start', async () => {
		const server = await serveFlight();
		const calls = Array.from({ length: 20 }, () => callFlight(server, 'MeshIdentity'));
		for (const answer of await Promise.all(calls)) expect(answer).toMatchObject({ ID: 'b' });
	});

	it('closes before the first call, and while the first call arrives', async () => {
		await (await serveFlight()).close();
		const server = await serveFlight();
		const { hostname, port } = new URL(`http://${server.address}`);
		const socket = connect(Number(port), hostname);
		await once(socket, 'connect');
		const ended = once(socket.resume(), 'close');
		await Promise.all([server.close(), ended]);
		await expect(callFlight(server, 'MeshIdentity')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
	});

	it('listens on IPv6', async () => {
		const server = await serveFlight({ address: '[::1]:0' });
		expect(server.address).toMatch(/^\[::1\]:\d+$/);
		expect(await callFlight(server, 'MeshLeave')).toMatchObject({ told: 2 });
	});

	it('can be closed twice, and then refuses connections', async () => {
		const server = await serveFlight();
		await callFlight(server, 'MeshIdentity');
		await Promise.all([server.close(), server.close()]);
		await expect(callFlight(server, 'MeshIdentity')).rejects.toMatchObject({ code: 'UNAVAILABLE' });
	});

	it('lets a running action answer before it closes', async () => {
		let server: FlightServer | undefined;
		const leave = async () => {
			void server?.close();
			return { told: 0, of: 0, tookMs: 0 };
		};
		server = await serveFlight({ commands: { ...COMMANDS, leave } });
		expect(await callFlight(server, 'MeshLeave')).toEqual({ told: 0, of: 0, tookMs: 0 });
	});
});

describe('callAction', () => {
	it('rejects when the deadline is exceeded', async () => {
		const server = await serveFlight({ commands: { ...COMMANDS, leave: () => new Promise(() => undefined) } });
		await expect(callAction(server.address, 'MeshLeave', undefined, { timeoutMs: 50 })).rejects.toMatchObject({
			name: 'FlightError',
			code: 'DEADLINE_EXCEEDED',
		});
	});

	it.each([
		['no result', [], 'MeshStatus: expected one result, got 0'],
		['two results', ['1', '2'], 'MeshStatus: expected one result, got 2'],
		[
			'a result that is not JSON',
			['<html>'],
			'MeshStatus: the answer is not JSON; check that this is the address of an agent',
		],
	])('rejects %s', async (_case, bodies, message) => {
		const stranger = new Server();
		opens(() => stranger.forceShutdown());
		stranger.addService(definition(FLIGHT), {
			DoAction: (call: ServerWritableStream<unknown, { body: Buffer }>) => {
				for (const body of bodies) call.write({ body: Buffer.from(body) });
				call.end();
			},
		});
		const port = await new Promise<number>((resolve, reject) => {
			const creds = ServerCredentials.createInsecure();
			stranger.bindAsync('127.0.0.1:0', creds, (error, bound) => (error ? reject(error) : resolve(bound)));
		});
		const answer = callAction(`127.0.0.1:${port}`, 'MeshStatus', undefined, { timeoutMs: 5_000 });
		await expect(answer).rejects.toMatchObject({ code: 'INTERNAL', message });
	});
});
