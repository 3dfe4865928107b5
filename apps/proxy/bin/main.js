import '../dist/program/program.js';
