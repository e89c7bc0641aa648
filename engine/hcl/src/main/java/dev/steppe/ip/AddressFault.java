package dev.steppe.ip;

/** An {@link AddressTemplate} that cannot be rendered. The message continues the name of the setting. */
public final class AddressFault extends Exception {
    private static final long serialVersionUID = 1L;

    AddressFault(String message) {
        super(message);
    }
}
