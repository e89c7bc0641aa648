/** Where tests keep their files. Each module compiles this package into its own tests. */
package dev.steppe.directories;
