/**
 * How tasks get tokens and secrets from Vault: the login by workload identity, the renewal of tokens and leases, and
 * the data of templates. One thread of {@link dev.steppe.client.vault.VaultProvider} owns all state, and never waits
 * for Vault. Starting, restarting and signalling tasks is not here.
 */
@NullMarked
package dev.steppe.client.vault;

import org.jspecify.annotations.NullMarked;
