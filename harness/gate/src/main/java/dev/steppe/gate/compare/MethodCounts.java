package dev.steppe.gate.compare;

import java.util.Map;

/**
 * Where one operation of a benchmark executes its bytecodes.
 *
 * @param byMethod the bytecodes of each method itself
 * @param byCaller for each method of the JDK, its bytecodes by the nearest caller outside the JDK
 */
public record MethodCounts(Map<String, Double> byMethod, Map<String, Map<String, Double>> byCaller) {}
