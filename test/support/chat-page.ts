// The part of the chat page that sends and receives messages, for clients without a browser.

export interface ChatMessage {
	readonly user: string;
	readonly text: string;
}

/** Returns the function that sends a text. That resolves to the reason for a refusal, if there is one. */
export type Converse = (
	socket: object,
	onMessage: (message: ChatMessage) => void,
) => (text: string) => Promise<string | undefined>;

/** The page is one script without exports, so the function is cut from its text. */
export function converseOf(script: string): Converse {
	const source = /^function converse\(.*?^}/ms.exec(script);
	if (!source) throw new Error('the script of the chat page has no function converse');
	return new Function(`return ${source[0]}`)();
}
