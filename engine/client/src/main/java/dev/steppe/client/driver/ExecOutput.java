package dev.steppe.client.driver;

/** Receives what a command of {@link RunningTask#exec} writes. */
public interface ExecOutput {
    /** Bytes of the standard output, or of the standard error. May block, which slows the command down. */
    void accept(boolean isError, byte[] bytes);
}
