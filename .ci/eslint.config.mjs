import js from '@eslint/js';

export default [
  {ignores: ['bin/', 'dist/']},
  js.configs.recommended,
  {
    rules: {
      'curly': 'error',
      'eqeqeq': 'error',
      'max-len': ['error', 120],
      'no-eval': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
  {
    // The offline pages join their files into one script. tsc checks the names that they share.
    files: ['exchange/internal/oversight/offline/**/*.js'],
    languageOptions: {sourceType: 'script'},
    rules: {'no-undef': 'off'},
  },
];
