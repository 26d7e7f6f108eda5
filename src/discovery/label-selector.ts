// Validates a Kubernetes label selector locally, because the API server's error names neither the setting nor a fix.

const FORMS = 'name=value, name!=value, name in (a, b), name notin (a, b), name or !name, separated by commas';
/** The name of a label without its prefix, and the value of a label. */
const WORD = /^[a-z0-9]([-\w.]{0,61}[a-z0-9])?$/i;

/**
 * Why the API server would reject the selector and what to write instead, in the syntax of `kubectl get pods -l`.
 * @returns `undefined` for a valid one
 */
export function labelSelectorProblem(selector: string): string | undefined {
	if (selector.trim() === '') return undefined;
	const terms = selector.split(/,(?![^(]*\))/).map((term) => term.trim());
	const written = terms.filter((term) => term !== '');
	const wrong = written.find((term) => !isRequirement(term));
	if (wrong !== undefined || written.length === 0) return `${wrong ?? selector} is not a requirement; write ${FORMS}`;
	return written.length < terms.length ? `it has an extra comma; write ${written.join(',')}` : undefined;
}

/** Follows the grammar of apimachinery's `labels.Parse`. */
function isRequirement(term: string): boolean {
	if (term.startsWith('!')) return isName(term.slice(1).trim());
	const [, name = '', operator, operand = ''] =
		/^([^\s=!<>()]+)\s*(==|=|!=|<|>|in\b|notin\b)?\s*(.*)$/s.exec(term) ?? [];
	if (!isName(name)) return false;
	switch (operator) {
		case undefined:
			return operand === '';
		case '<':
		case '>':
			return /^\d+$/.test(operand);
		case 'in':
		case 'notin': {
			const values = /^\(([^()]*)\)$/.exec(operand)?.[1]?.trim();
			return values !== undefined && values !== '' && values.split(',').every((value) => isValue(value.trim()));
		}
		default:
			return isValue(operand);
	}
}

/** A label name, with an optional prefix: `tier`, `app.kubernetes.io/name`. */
function isName(text: string): boolean {
	const [, prefix, word = ''] = /^(?:([^/]*)\/)?([^/]*)$/.exec(text) ?? [];
	return WORD.test(word) && (prefix === undefined || /^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/.test(prefix));
}

function isValue(text: string): boolean {
	return text === '' || WORD.test(text);
}
