package dev.steppe.client.machine;

import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Small files that are replaced as a whole, in one folder for each allocation. Owned by the client's thread. */
public interface RecordFiles {
    /** The names of all folders, sorted. */
    List<String> folders() throws IOException;

    /**
     * The content; empty if there is no such file. Throws {@link DamagedFileException} if it is not as it was written.
     */
    Optional<byte[]> read(String folder, String file) throws IOException;

    /**
     * Creates or replaces a file.
     *
     * @param isForced whether a crash leaves the old content or the new, and a power cut the new; for a file that is
     *     created, from a second later on. Otherwise either may leave the file damaged.
     */
    void write(String folder, String file, byte[] content, boolean isForced) throws IOException;

    /** Deletes a folder with its files, if it exists. */
    void delete(String folder) throws IOException;
}
