// Writes log lines to the console, because a write to the file descriptor could split a line of the service.

const ignore = (): void => undefined;

export class ConsoleSink {
	/** Number of lines that could not be written. */
	lost = 0;

	write(line: string): void {
		const { stdout } = process;
		console.log(line.replace(/\n$/, ''));
		// A closed pipe or a full disk emits `error`, which would end the process. The callback of an empty write learns
		// of that first. A permanent listener would also hide the failures of the service's own output.
		stdout.write('', (error) => {
			if (!error) return;
			this.lost++;
			stdout.off('error', ignore).once('error', ignore);
		});
	}
}
