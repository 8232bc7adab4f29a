package kontiki.orchestrator.api.value;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A resource quantity: a fixed-point number and its format, such as {@code 500m}, {@code 1Gi} or
 * {@code 2e3} (apimachinery, pkg/api/resource). {@link #toString} returns the canonical form, which
 * has no fractional digits and uses the largest suffix that keeps the number an integer. Precision
 * beyond one billionth is rounded up.
 *
 * @param value the numeric value
 * @param format the suffix style
 */
public record Quantity(BigDecimal value, Format format) implements Comparable<Quantity> {
  /** The suffix styles. */
  public enum Format {
    /** {@code n u m k M G T P E}, powers of 1000. */
    DECIMAL,
    /** {@code Ki Mi Gi Ti Pi Ei}, powers of 1024. */
    BINARY,
    /** {@code e3}, {@code e-6}. */
    EXPONENT
  }

  public static final Quantity ZERO = new Quantity(BigDecimal.ZERO, Format.DECIMAL);

  /** The error message of {@link #parse} for malformed input. */
  public static final String FORM =
      "quantities must match the regular expression"
          + " '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'";

  private static final Pattern TEXT =
      Pattern.compile("([+-]?)(\\d*)(?:\\.(\\d*))?([A-Za-z]*)([+-]?\\d*)");
  private static final Map<String, Integer> DECIMAL_EXPONENTS =
      Map.of("n", -9, "u", -6, "m", -3, "", 0, "k", 3, "M", 6, "G", 9, "T", 12, "P", 15, "E", 18);
  private static final Map<String, Integer> BINARY_EXPONENTS =
      Map.of("Ki", 10, "Mi", 20, "Gi", 30, "Ti", 40, "Pi", 50, "Ei", 60);
  private static final String[] DECIMAL_SUFFIXES = {
    "n", "u", "m", "", "k", "M", "G", "T", "P", "E"
  };
  private static final String[] BINARY_SUFFIXES = {"", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"};
  private static final BigDecimal MAX_VALUE = BigDecimal.valueOf(Long.MAX_VALUE);
  private static final BigDecimal KIBI = BigDecimal.valueOf(1024);
  private static final int MAX_LENGTH = 64;

  /** Parses a quantity, or throws IllegalArgumentException with Kubernetes' error message. */
  public static Quantity parse(String text) {
    Quantity simple = parseSmallInteger(text);
    if (simple != null) {
      return simple;
    }
    Matcher parts = TEXT.matcher(text);
    if (text.isEmpty() || text.length() > MAX_LENGTH || !parts.matches()) {
      throw new IllegalArgumentException(FORM);
    }
    String whole = parts.group(2);
    String fraction = parts.group(3) == null ? "" : parts.group(3);
    if (whole.isEmpty() && fraction.isEmpty()) {
      throw new IllegalArgumentException(FORM);
    }
    BigDecimal number = new BigDecimal(new BigInteger("0" + whole + fraction), fraction.length());
    return applySuffix(
        parts.group(1).equals("-") ? number.negate() : number, parts.group(4), parts.group(5));
  }

  /** Returns the canonical form of a quantity, or throws like {@link #parse}. */
  public static String canonical(String text) {
    int digits = 0;
    int number = 0;
    // Larger numbers and units can exceed the maximum value.
    while (digits < Math.min(6, text.length()) && "0123456789".indexOf(text.charAt(digits)) >= 0) {
      number = 10 * number + text.charAt(digits++) - '0';
    }
    boolean isShortest =
        switch (text.substring(digits)) {
          case "m", "", "k", "M", "G" -> number % 1000 != 0;
          case "Ki", "Mi", "Gi" -> number % 1024 != 0;
          default -> false;
        };
    return isShortest && !text.startsWith("0") ? text : parse(text).toString();
  }

  /**
   * Fast path for the most common case: a small integer, with or without a unit. Returns null for
   * other input.
   */
  private static @Nullable Quantity parseSmallInteger(String text) {
    if (text.isEmpty() || text.length() > 15) {
      return null;
    }
    long number = 0;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c < '0' || c > '9') {
        String unit = text.substring(i);
        boolean isUnit = BINARY_EXPONENTS.containsKey(unit) || DECIMAL_EXPONENTS.containsKey(unit);
        return i > 0 && isUnit ? applySuffix(BigDecimal.valueOf(number), unit, "") : null;
      }
      number = number * 10 + c - '0';
    }
    return new Quantity(BigDecimal.valueOf(number), Format.DECIMAL);
  }

  private static Quantity applySuffix(BigDecimal number, String letters, String digits) {
    Integer binary = BINARY_EXPONENTS.get(letters);
    if (binary != null && digits.isEmpty()) {
      return of(number.multiply(new BigDecimal(BigInteger.TWO.pow(binary))), Format.BINARY);
    }
    Integer decimal = DECIMAL_EXPONENTS.get(letters);
    if (decimal != null && digits.isEmpty()) {
      return of(number.scaleByPowerOfTen(decimal), Format.DECIMAL);
    }
    if ((letters.equals("e") || letters.equals("E")) && digits.matches("[+-]?\\d{1,4}")) {
      return of(number.scaleByPowerOfTen(Integer.parseInt(digits)), Format.EXPONENT);
    }
    throw new IllegalArgumentException("unable to parse quantity's suffix");
  }

  /** Creates a quantity, rounding and clamping the value to the representable range. */
  public static Quantity of(BigDecimal value, Format format) {
    BigDecimal bounded = value;
    if (bounded.scale() > 9) {
      bounded = bounded.setScale(9, RoundingMode.UP);
    }
    if (bounded.abs().compareTo(MAX_VALUE) > 0) {
      bounded = bounded.signum() < 0 ? MAX_VALUE.negate() : MAX_VALUE;
    }
    return new Quantity(bounded, format);
  }

  public static Quantity of(long value) {
    return new Quantity(BigDecimal.valueOf(value), Format.DECIMAL);
  }

  public static Quantity ofMilli(long value) {
    return new Quantity(BigDecimal.valueOf(value, 3), Format.DECIMAL);
  }

  public static Quantity ofBytes(long value) {
    return new Quantity(BigDecimal.valueOf(value), Format.BINARY);
  }

  /** Parses a JSON string or number, or throws IllegalArgumentException if it is invalid. */
  public static Quantity ofTree(Object value) {
    return parse(value.toString().strip());
  }

  public Quantity plus(Quantity other) {
    return of(value.add(other.value), value.signum() == 0 ? other.format : format);
  }

  public Quantity minus(Quantity other) {
    return of(value.subtract(other.value), value.signum() == 0 ? other.format : format);
  }

  public Quantity times(long factor) {
    return of(value.multiply(BigDecimal.valueOf(factor)), format);
  }

  public int signum() {
    return value.signum();
  }

  public boolean isZero() {
    return value.signum() == 0;
  }

  /** Returns the value rounded up to an integer. */
  public long units() {
    return clamp(value.setScale(0, RoundingMode.CEILING));
  }

  /** Returns the value in thousandths, rounded up. */
  public long milli() {
    return clamp(value.movePointRight(3).setScale(0, RoundingMode.CEILING));
  }

  /** Returns this quantity rounded up to thousandths, as is done for pod resources. */
  public Quantity roundedToMilli() {
    return value.scale() <= 3 ? this : new Quantity(value.setScale(3, RoundingMode.UP), format);
  }

  private static long clamp(BigDecimal whole) {
    return whole.compareTo(MAX_VALUE) > 0
        ? Long.MAX_VALUE
        : whole.compareTo(MAX_VALUE.negate()) < 0 ? Long.MIN_VALUE : whole.longValue();
  }

  /** Compares by value, ignoring the format. */
  @Override
  public int compareTo(Quantity other) {
    return value.compareTo(other.value);
  }

  /** Compares by value, like {@link #compareTo}. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Quantity quantity && value.compareTo(quantity.value) == 0;
  }

  @Override
  public int hashCode() {
    return value.stripTrailingZeros().hashCode();
  }

  /** Returns the canonical form. */
  @Override
  public String toString() {
    if (value.signum() == 0) {
      return "0";
    }
    boolean whole = value.stripTrailingZeros().scale() <= 0;
    if (format == Format.BINARY && whole && value.abs().compareTo(KIBI) >= 0) {
      return binary(value.toBigIntegerExact());
    }
    BigDecimal stripped = value.stripTrailingZeros();
    int exponent = -stripped.scale();
    BigInteger mantissa = stripped.unscaledValue();
    while (Math.floorMod(exponent, 3) != 0) {
      mantissa = mantissa.multiply(BigInteger.TEN);
      exponent--;
    }
    if (format == Format.EXPONENT || exponent > 18) {
      return exponent == 0 ? mantissa.toString() : mantissa + "e" + exponent;
    }
    return mantissa + DECIMAL_SUFFIXES[exponent / 3 + 3];
  }

  private static String binary(BigInteger whole) {
    int power = Math.min(whole.getLowestSetBit() / 10, BINARY_SUFFIXES.length - 1);
    return whole.shiftRight(power * 10) + BINARY_SUFFIXES[power];
  }
}
