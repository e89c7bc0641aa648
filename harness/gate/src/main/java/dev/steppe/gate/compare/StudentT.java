package dev.steppe.gate.compare;

/** Student's distribution, for confidence intervals from few measurements. */
public final class StudentT {
    private static final int HALVINGS = 60;

    private StudentT() {}

    /**
     * The number that the absolute value of a variable with this distribution does not exceed with the probability
     * {@code level}, such as 0.95. {@code freedom} is at least 1; the cost grows with it.
     */
    public static double quantile(double level, int freedom) {
        double low = 0;
        double high = Math.PI / 2;
        for (int i = 0; i < HALVINGS; i++) {
            double middle = (low + high) / 2;
            if (probability(middle, freedom) < level) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return Math.sqrt(freedom) * Math.tan(low);
    }

    /**
     * The probability of an absolute value up to {@code sqrt(freedom) * tan(angle)}. For a whole number of degrees of
     * freedom it is a finite sum.
     */
    private static double probability(double angle, int freedom) {
        double cosine = Math.cos(angle);
        boolean isOdd = freedom % 2 == 1;
        double term = isOdd ? cosine : 1;
        double sum = 0;
        for (int i = isOdd ? 3 : 2; i <= freedom; i += 2) {
            sum += term;
            term *= cosine * cosine * (i - 1) / i;
        }
        return isOdd ? (angle + Math.sin(angle) * sum) * 2 / Math.PI : Math.sin(angle) * sum;
    }
}
