/**
 * How tests with real threads and processes wait: for exactly what they assert, with a deadline. Each module compiles
 * this package into its own tests. Not here: tests with a manual clock, which drive their subject and never wait.
 */
package dev.steppe.waiting;
