// Preloaded into the agent of the soak. On each IPC message, it scrapes the agent and replies with its usage.

import { get } from 'node:http';
import { usage } from './usage.ts';

const PATHS = ['/metrics', '/api/v1/members', '/api/v1/events', '/api/v1/status'];
const SCRAPES = 10;

function scrape(path: string): Promise<void> {
	return new Promise((resolve, reject) => {
		get(`http://127.0.0.1:9090${path}`, { agent: false }, (response) => {
			if (response.statusCode! >= 400) reject(new Error(`${path}: HTTP ${response.statusCode}`));
			response.resume().on('close', resolve);
		}).on('error', reject);
	});
}

process.on('message', async () => {
	for (let i = 0; i < SCRAPES; i++) for (const path of PATHS) await scrape(path);
	process.send!(usage());
});
