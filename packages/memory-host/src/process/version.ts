/** This package's version. It is not read from package.json, which a bundle does not have. `npm run fix` updates it. */
export const VERSION: string = '0.8.0-dev';
