/** How hard a randomized test searches. One test serves the quick run and the long run, which differ in one number. */
package dev.steppe.effort;
