// redaction: removes keys, tokens and passwords from the values that messages show.

export { hideSecretPath, withoutSecretPath, withoutSecrets } from './secrets.ts';
export { withPlainUrls } from './urls.ts';
