package dev.steppe.state.page;

import java.util.Arrays;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The writer of a page tree: copies a page at its first write in a batch, and records which rows were written. Owned by
 * the thread of the transaction.
 *
 * @param <P> type of page
 */
public final class PageWriter<P extends Page<P>> {
    private static final int[] NONE = {};

    private final LongFunction<P> newPage;
    private PageTree<P> tree = PageTree.empty();
    private PageTree<P> published = tree; // when the batch began
    private long batch = 1;
    private int[] touchedPages = new int[16];
    private int touchedCount;
    private long copiedPageCount;
    private long copiedBytes;

    /** A writer of an empty tree; {@code newPage} creates an empty page for the given batch. */
    public PageWriter(LongFunction<P> newPage) {
        this.newPage = newPage;
    }

    /** The current tree, with the writes of this batch. May be shared with readers only after {@link #endBatch()}. */
    public PageTree<P> tree() {
        return tree;
    }

    /** The page of row {@code ordinal}, writable in this batch; the row counts as written. */
    public P writable(int ordinal) {
        P page = own(Page.pageOf(ordinal));
        page.noteWritten(Page.placeOf(ordinal));
        return page;
    }

    /** The page {@code pageIndex}, writable in this batch; no row counts as written. */
    P own(int pageIndex) {
        P page = tree.find(pageIndex);
        return page != null && page.isOf(batch) ? page : replace(page, pageIndex);
    }

    private P replace(@Nullable P shared, int pageIndex) {
        P page = shared == null ? newPage.apply(batch) : copy(shared, pageIndex);
        tree = tree.with(pageIndex, page, published);
        noteTouched(pageIndex);
        return page;
    }

    private P copy(P page, int pageIndex) {
        copiedPageCount++;
        copiedBytes += tree.pathBytes(pageIndex, published);
        return page.copy(batch);
    }

    /** Cost of the copies in the batches that have ended. */
    public PageCopies copies() {
        return new PageCopies(copiedPageCount, copiedBytes);
    }

    /** Drops a page with all of its rows, which then do not count as written. */
    public void drop(int pageIndex) {
        tree = tree.without(pageIndex, published);
    }

    /**
     * Ends the batch and returns the ordinals of the written rows, ascending, each once; rows of dropped pages are
     * omitted.
     */
    public int[] endBatch() {
        batch++;
        published = tree;
        if (touchedCount == 0) {
            return NONE;
        }
        Arrays.sort(touchedPages, 0, touchedCount);
        int rowCount = 0;
        for (int i = 0; i < touchedCount; i++) {
            P page = touched(i);
            if (page != null) {
                rowCount += page.writtenCount();
                copiedBytes += page.copiedBytes();
            }
        }
        int[] rows = new int[rowCount];
        int end = 0;
        for (int i = 0; i < touchedCount; i++) {
            P page = touched(i);
            end = page == null ? end : page.listWritten(touchedPages[i] << Page.SHIFT, rows, end);
        }
        touchedCount = 0;
        return rows;
    }

    /** The page at position {@code place} of the sorted list; null if it was dropped or is a duplicate. */
    private @Nullable P touched(int place) {
        // A page that was dropped and created again in one batch is listed twice.
        boolean isAgain = place > 0 && touchedPages[place] == touchedPages[place - 1];
        return isAgain ? null : tree.find(touchedPages[place]);
    }

    private void noteTouched(int pageIndex) {
        if (touchedCount == touchedPages.length) {
            touchedPages = Arrays.copyOf(touchedPages, touchedCount * 2);
        }
        touchedPages[touchedCount++] = pageIndex;
    }
}
