package dev.steppe.state.page;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Pages by number under two levels of arrays. Immutable: a tree with another page shares all but one directory. A
 * directory has 64 pages, so a million rows need 62 directories. A dropped page leaves only its number unused. The last
 * page, which has the youngest rows and is written most, is replaced without copying a directory.
 *
 * @param <P> type of page
 */
public final class PageTree<P extends Page<P>> {
    private static final int DIRECTORY_SHIFT = 6;
    private static final int DIRECTORY_PAGES = 1 << DIRECTORY_SHIFT;

    private static final Object[] NO_PAGES = {};

    private final Object[][] directories;
    private final int pageCount;

    /** The page with the highest number, unless it was dropped; it has no place in a directory yet. */
    private final @Nullable P last;

    private PageTree(Object[][] directories, int pageCount, @Nullable P last) {
        this.directories = directories;
        this.pageCount = pageCount;
        this.last = last;
    }

    /** The empty tree. */
    public static <P extends Page<P>> PageTree<P> empty() {
        return new PageTree<>(new Object[0][], 0, null);
    }

    /** The page {@code pageIndex}, which must be below the number of pages and not dropped. Two array reads. */
    @SuppressWarnings("unchecked") // only with() writes directories, and it accepts only pages of type P
    public P page(int pageIndex) {
        return pageIndex == pageCount - 1
                ? Objects.requireNonNull(last)
                : (P) directories[pageIndex >> DIRECTORY_SHIFT][pageIndex & (DIRECTORY_PAGES - 1)];
    }

    /** The page {@code pageIndex}, or null if it does not exist or was dropped. */
    @Nullable
    P find(int pageIndex) {
        if (pageIndex >= pageCount - 1) {
            return pageIndex == pageCount - 1 ? last : null;
        }
        return directories[pageIndex >> DIRECTORY_SHIFT].length > 0 ? page(pageIndex) : null;
    }

    /** Bytes of the directories that {@link #with} copies for an existing page; a reference counts as 4. */
    int pathBytes(int pageIndex) {
        return pageIndex == pageCount - 1 ? 0 : (DIRECTORY_PAGES + directories.length) * Integer.BYTES;
    }

    /** The same tree without the existing page {@code pageIndex}; a directory is removed with its last page. */
    PageTree<P> without(int pageIndex) {
        return pageIndex == pageCount - 1
                ? new PageTree<>(directories, pageCount, null)
                : new PageTree<>(directoriesWith(pageIndex, null), pageCount, last);
    }

    /** The same tree with {@code page} as page {@code pageIndex}, at most the number of pages. */
    PageTree<P> with(int pageIndex, P page) {
        if (pageIndex < pageCount - 1) {
            return new PageTree<>(directoriesWith(pageIndex, page), pageCount, last);
        }
        boolean isFollower = pageIndex == pageCount && pageCount > 0;
        return new PageTree<>(isFollower ? directoriesWith(pageCount - 1, last) : directories, pageIndex + 1, page);
    }

    private Object[][] directoriesWith(int pageIndex, @Nullable P page) {
        int directoryIndex = pageIndex >> DIRECTORY_SHIFT;
        boolean isKnown = directoryIndex < directories.length && directories[directoryIndex].length > 0;
        Object[] directory = isKnown ? directories[directoryIndex].clone() : new Object[DIRECTORY_PAGES];
        directory[pageIndex & (DIRECTORY_PAGES - 1)] = page;
        boolean isEmpty = page == null && Arrays.stream(directory).allMatch(Objects::isNull);
        Object[][] changed = Arrays.copyOf(directories, Math.max(directories.length, directoryIndex + 1));
        changed[directoryIndex] = isEmpty ? NO_PAGES : directory;
        return changed;
    }
}
