package dev.steppe.client.fingerprint;

import java.io.IOException;

/** The machine lacks the address that its operator chose for tasks. The message names the setting. */
public final class MissingAddressException extends IOException {
    private static final long serialVersionUID = 1L;

    MissingAddressException(String message) {
        super(message);
    }
}
