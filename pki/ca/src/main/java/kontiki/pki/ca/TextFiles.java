package kontiki.pki.ca;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Decodes the text files that users give, however their editor saved them: UTF-8 or UTF-16, with or
 * without a byte order mark (BOM). Stateless.
 */
public final class TextFiles {
  private static final String BOM = "\uFEFF";

  /** Files that were concatenated have a BOM where each of them began. */
  private static final Pattern BOM_AT_LINE_START = Pattern.compile("(?m)^" + BOM);

  private TextFiles() {}

  /**
   * Reads a file.
   *
   * @throws IOException also when it is not text; the message names the file
   */
  public static String read(Path file) throws IOException {
    return decode(Files.readAllBytes(file), file.toString());
  }

  /**
   * Decodes a file's content.
   *
   * @param origin the file's name, for the message
   * @throws IOException when it is not text
   */
  public static String decode(byte[] bytes, String origin) throws IOException {
    return decode(bytes, charset(bytes), origin);
  }

  private static String decode(byte[] bytes, Charset charset, String origin) throws IOException {
    try {
      return withoutBoms(charset.newDecoder().decode(ByteBuffer.wrap(bytes)));
    } catch (CharacterCodingException e) {
      throw new IOException(origin + " is not UTF-8 or UTF-16 text; save it as UTF-8", e);
    }
  }

  /** Reads a PEM file, whose comments may be in any encoding. */
  public static String readPem(Path file) throws IOException {
    return decodeLeniently(Files.readAllBytes(file));
  }

  /** Decodes text in which only the ASCII parts matter; malformed bytes are replaced. */
  public static String decodeLeniently(byte[] bytes) {
    return withoutBoms(new String(bytes, charset(bytes)));
  }

  /** Reads the first line of the file. UTF-16 needs a BOM here, since nothing is guessed. */
  public static String readPassphrase(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    boolean hasUtf16Bom = bytes.length > 1 && (bytes[0] & 0xfe) == 0xfe;
    return decode(bytes, hasUtf16Bom ? charset(bytes) : UTF_8, file.toString())
        .lines()
        .findFirst()
        .orElse("");
  }

  /** Returns why a new passphrase could never be typed; empty if it can. */
  public static Optional<String> passphraseProblem(char[] passphrase) {
    return CharBuffer.wrap(passphrase).chars().anyMatch(c -> c == 0)
        ? Optional.of("the passphrase has NUL characters; save its file as UTF-8")
        : Optional.empty();
  }

  /** Returns the passphrase as release 0.1.0 read it from a file with a BOM, as a fallback. */
  public static char[] withBom(char[] passphrase) {
    return (BOM + new String(passphrase)).toCharArray();
  }

  private static String withoutBoms(CharSequence text) {
    return BOM_AT_LINE_START.matcher(text).replaceAll("");
  }

  /** Detects the charset from the BOM, or else from the zero byte in a UTF-16 ASCII character. */
  private static Charset charset(byte[] bytes) {
    int first = bytes.length < 2 ? 1 : bytes[0] & 0xff;
    int second = bytes.length < 2 ? 1 : bytes[1] & 0xff;
    if (first == 0 || (first == 0xfe && second == 0xff)) {
      return StandardCharsets.UTF_16BE;
    }
    return second == 0 || (first == 0xff && second == 0xfe) ? StandardCharsets.UTF_16LE : UTF_8;
  }
}
