package dev.steppe.client.vault;

/** Learns of the Vault token of a task, on the provider's thread. No method may block. */
public interface TokenListener {
    /**
     * The task has a token.
     *
     * @param namespace in which the token is valid; empty = the root
     * @param isNew false if the task has had this token before
     */
    void onToken(String token, String namespace, boolean isNew);

    /**
     * The task has no valid token, and the provider keeps trying.
     *
     * @param message contains no secret
     * @param isRefused whether Vault or the servers refuse the login, rather than being out of reach
     */
    void onMissing(String message, boolean isRefused);
}
