// Parses and runs scenario scripts: paragraphs of comments and commands, each with its output below a `----` line.

import { COMMANDS } from './commands.ts';
import { Scene } from './scene.ts';
import { ScriptError, Words } from './words.ts';

/** One line of a script. */
export interface ScriptLine {
	readonly number: number;
	/** The source text, trimmed. */
	readonly text: string;
	/** The words of a command; none in a comment. */
	readonly words: readonly string[];
}

/** A parsed scenario script: paragraphs of commands. */
export interface Script {
	/** The first comment line, without the `#`. */
	readonly title: string;
	readonly paragraphs: readonly (readonly ScriptLine[])[];
}

/** Options of {@link runScript}. */
export interface ScriptOptions {
	/** The seed of the run; default 1. */
	readonly seed?: number;
}

const OUTPUT_MARK = '----';

/**
 * Parses a scenario script, skipping the recorded output below `----` lines.
 * @throws {ScriptError} with the line number, for an unknown command.
 */
export function parseScript(text: string): Script {
	const paragraphs: ScriptLine[][] = [[]];
	let inOutput = false;
	for (const [index, line] of text.split('\n').entries()) {
		const trimmed = line.trim();
		if (trimmed === '') {
			inOutput = false;
			if (paragraphs.at(-1)!.length > 0) paragraphs.push([]);
		} else if (trimmed === OUTPUT_MARK) inOutput = true;
		else if (!inOutput) paragraphs.at(-1)!.push(parseLine(trimmed, index + 1));
	}
	const first = paragraphs[0]![0]?.text ?? '';
	return {
		title: first.startsWith('#') ? first.replace(/^#\s*/, '') : '',
		paragraphs: paragraphs.filter((paragraph) => paragraph.length > 0),
	};
}

function parseLine(text: string, number: number): ScriptLine {
	if (text.startsWith('#')) return { number, text, words: [] };
	const words = text.split(/\s+/);
	if (!Object.hasOwn(COMMANDS, words[0]!)) {
		throw new ScriptError(`no command "${words[0]}"; available: ${Object.keys(COMMANDS).join(', ')}`, { line: number });
	}
	return { number, text, words };
}

/**
 * Runs a script and returns its text with the transcript below each paragraph. The result equals the script's file as
 * long as the protocol's behaviour is unchanged.
 * @throws {ScriptError} with the line number, if a command fails or a condition times out.
 */
export function runScript(script: Script, { seed = 1 }: ScriptOptions = {}): string {
	const scene = new Scene(seed);
	const paragraphs = script.paragraphs.map((lines) => {
		for (const line of lines) if (line.words.length > 0) perform(scene, line);
		const output = scene.transcript.take();
		return [...lines.map(({ text }) => text), ...(output.length > 0 ? [OUTPUT_MARK, ...output] : [])].join('\n');
	});
	return `${paragraphs.join('\n\n')}\n`;
}

function perform(scene: Scene, { words: [name, ...rest], number }: ScriptLine): void {
	const command = COMMANDS[name!]!;
	const words = new Words(rest);
	try {
		command.run(scene, words);
		words.end();
	} catch (error) {
		if (!(error instanceof ScriptError) && !(error instanceof RangeError)) throw error;
		const said = scene.transcript.take().slice(-CONTEXT_LINES).join('\n');
		throw new ScriptError(`${error.message}\n  usage: ${command.usage}${said && `\n${said}`}`, {
			line: number,
			cause: error,
		});
	}
}

/** Number of transcript lines to include in an error. */
const CONTEXT_LINES = 30;
