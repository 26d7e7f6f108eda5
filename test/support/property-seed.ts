// Gives all properties one seed, so that a run can be repeated. LONGBOW_TEST_SEED selects another.

import * as fc from 'fast-check';

const seed = process.env.LONGBOW_TEST_SEED || '1';
if (!/^-?\d{1,10}$/.test(seed)) {
	throw new RangeError(`LONGBOW_TEST_SEED: "${seed}" is not a whole number of up to 10 digits, such as 42`);
}
fc.configureGlobal({ seed: Number(seed) });
