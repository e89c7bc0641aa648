package dev.steppe.hcl;

import dev.steppe.hcl.HclValue.Bool;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Sequence;
import dev.steppe.hcl.HclValue.Text;
import java.util.Comparator;
import java.util.Iterator;

/** The order of values in a set: by kind, then by value. Texts are ordered by code point. */
final class ValueOrder implements Comparator<HclValue> {
    static final ValueOrder INSTANCE = new ValueOrder();
    static final Comparator<String> OF_TEXTS = ValueOrder::compareTexts;

    private ValueOrder() {}

    private static int compareTexts(String left, String right) {
        int length = Math.min(left.length(), right.length());
        for (int i = 0; i < length; i++) {
            char a = left.charAt(i);
            char b = right.charAt(i);
            if (a != b) {
                // Surrogates stand for code points above all other characters.
                return Character.isSurrogate(a) == Character.isSurrogate(b)
                        ? Character.compare(a, b)
                        : Boolean.compare(Character.isSurrogate(a), Character.isSurrogate(b));
            }
        }
        return Integer.compare(left.length(), right.length());
    }

    @Override
    public int compare(HclValue left, HclValue right) {
        if (left instanceof Num a && right instanceof Num b) {
            return a.value().compareTo(b.value());
        }
        if (left instanceof Text a && right instanceof Text b) {
            return compareTexts(a.value(), b.value());
        }
        if (left instanceof Bool a && right instanceof Bool b) {
            return Boolean.compare(a.value(), b.value());
        }
        if (left instanceof Sequence a && right instanceof Sequence b) {
            return compareAll(a.items(), b.items(), this);
        }
        if (left instanceof Mapping a && right instanceof Mapping b) {
            int keys = compareAll(a.fields().keySet(), b.fields().keySet(), OF_TEXTS);
            return keys != 0 ? keys : compareAll(a.fields().values(), b.fields().values(), this);
        }
        return Integer.compare(rank(left), rank(right));
    }

    private static <T> int compareAll(Iterable<T> left, Iterable<T> right, Comparator<T> comparator) {
        Iterator<T> a = left.iterator();
        Iterator<T> b = right.iterator();
        while (a.hasNext() && b.hasNext()) {
            int order = comparator.compare(a.next(), b.next());
            if (order != 0) {
                return order;
            }
        }
        return Boolean.compare(a.hasNext(), b.hasNext());
    }

    private static int rank(HclValue value) {
        if (value instanceof Bool) {
            return 1;
        }
        if (value instanceof Num) {
            return 2;
        }
        if (value instanceof Text) {
            return 3;
        }
        return value instanceof Sequence ? 4 : value instanceof Mapping ? 5 : 0;
    }
}
