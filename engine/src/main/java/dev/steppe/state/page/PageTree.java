package dev.steppe.state.page;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Pages by number under two levels of arrays. Immutable once its batch has ended: a tree with another page shares all
 * but one directory, which is copied once a batch. A directory has 64 pages, so a million rows need 62 directories. A
 * dropped page leaves only its number unused. The last page, which has the youngest rows and is written most, is
 * replaced without copying a directory.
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
    int pathBytes(int pageIndex, PageTree<P> published) {
        int directoryCount = directories == published.directories ? directories.length : 0;
        int entryCount = isSharedWith(published, pageIndex >> DIRECTORY_SHIFT) ? DIRECTORY_PAGES : 0;
        return pageIndex == pageCount - 1 ? 0 : (entryCount + directoryCount) * Integer.BYTES;
    }

    private boolean isSharedWith(PageTree<P> published, int directoryIndex) {
        return directoryIndex < published.directories.length
                && directories[directoryIndex] == published.directories[directoryIndex];
    }

    /** A tree without the existing page {@code pageIndex}; a directory is removed with its last page. */
    PageTree<P> without(int pageIndex, PageTree<P> published) {
        return pageIndex == pageCount - 1
                ? new PageTree<>(directories, pageCount, null)
                : new PageTree<>(directoriesWith(pageIndex, null, published), pageCount, last);
    }

    /**
     * A tree with {@code page} as page {@code pageIndex}; pages that it skips count as dropped. Replaces this tree:
     * only {@code published}, the tree with which the batch began, is certain to stay as it is.
     */
    PageTree<P> with(int pageIndex, P page, PageTree<P> published) {
        if (pageIndex < pageCount - 1) {
            return new PageTree<>(directoriesWith(pageIndex, page, published), pageCount, last);
        }
        boolean isFollower = pageIndex >= pageCount && pageCount > 0;
        Object[][] before = isFollower ? directoriesWith(pageCount - 1, last, published) : directories;
        return new PageTree<>(pageIndex > pageCount ? covering(before, pageIndex - 1) : before, pageIndex + 1, page);
    }

    private static Object[][] covering(Object[][] directories, int pageIndex) {
        Object[][] longer =
                Arrays.copyOf(directories, Math.max(directories.length, (pageIndex >> DIRECTORY_SHIFT) + 1));
        Arrays.fill(longer, directories.length, longer.length, NO_PAGES);
        return longer;
    }

    private Object[][] directoriesWith(int pageIndex, @Nullable P page, PageTree<P> published) {
        int directoryIndex = pageIndex >> DIRECTORY_SHIFT;
        boolean isKnown = directoryIndex < directories.length && directories[directoryIndex].length > 0;
        Object[] directory = isKnown ? directories[directoryIndex] : new Object[DIRECTORY_PAGES];
        if (isKnown && isSharedWith(published, directoryIndex)) {
            directory = directory.clone();
        }
        directory[pageIndex & (DIRECTORY_PAGES - 1)] = page;
        boolean isEmpty = page == null && Arrays.stream(directory).allMatch(Objects::isNull);
        int length = Math.max(directories.length, directoryIndex + 1);
        Object[][] changed = directories == published.directories || length > directories.length
                ? Arrays.copyOf(directories, length)
                : directories;
        changed[directoryIndex] = isEmpty ? NO_PAGES : directory;
        return changed;
    }
}
