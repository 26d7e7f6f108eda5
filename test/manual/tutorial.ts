// Reads docs/guide/getting-started.md as a list of steps, each with its program and what the reader does and sees.

export type Action =
	| { readonly kind: 'start' }
	| { readonly kind: 'interrupt'; readonly name: string }
	| { readonly kind: 'type'; readonly name: string; readonly line: string }
	| { readonly kind: 'see'; readonly line: string };

export interface Step {
	readonly title: string;
	/** The whole file, with the code of this step and all earlier ones. */
	readonly program: string;
	readonly actions: readonly Action[];
}

/** The process whose terminal the page shows. */
export const SHOWN = 'red';

const MARKED_LINE = /^\/\/ Add the code of the next steps above this line\.$/m;
const INSTRUCTION =
	/Start all three|[Pp]ress Ctrl-C in `(?<ended>\w+)`|Type `(?<line>[^`]+)` in `(?<name>\w+)`|^```text\n(?<box>[^`]*)^```$/gm;

function actionsOf({ groups }: RegExpMatchArray): Action[] {
	const { ended, line, name, box } = groups!;
	if (ended) return [{ kind: 'interrupt', name: ended }];
	if (name && line) return [{ kind: 'type', name, line }];
	if (!box) return [{ kind: 'start' }];
	const lines = box.trimEnd().split('\n');
	return lines.map((line) =>
		line.startsWith('> ') ? { kind: 'type', name: SHOWN, line: line.slice(2) } : { kind: 'see', line },
	);
}

/** The steps are the sections with a number. */
export function stepsOf(page: string): Step[] {
	const sections = page.split(/^## /m).filter((section) => /^\d/.test(section));
	let program = '';
	return sections.map((section) => {
		const [, code = ''] = /^```js\n(.*?)^```$/ms.exec(section) ?? [];
		program = program === '' ? code : program.replace(MARKED_LINE, (mark) => `${code}\n${mark}`);
		return {
			title: section.slice(0, section.indexOf('\n')),
			program,
			actions: [...section.matchAll(INSTRUCTION)].flatMap(actionsOf),
		};
	});
}
