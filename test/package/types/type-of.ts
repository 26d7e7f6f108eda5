// Asserts the exact type of a value: `typeOf(1 + 1).is<number>(true)`.

type Identical<A, B> = (<T>() => T extends A ? 1 : 2) extends <T>() => T extends B ? 1 : 2 ? true : false;

export declare function typeOf<Actual>(value: Actual): { is<Expected>(yes: Identical<Actual, Expected>): void };
