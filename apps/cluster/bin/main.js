import { main } from '../dist/program/main.js';

await main(process.argv.slice(2));
