// The previous release: its documentation binds the current build, and its nodes share a cluster with current ones.

/** Version 0.16.0. */
export const RELEASE_COMMIT = 'a09a04b42362fc4f7a324a1e32c392a46ebd86f0';
