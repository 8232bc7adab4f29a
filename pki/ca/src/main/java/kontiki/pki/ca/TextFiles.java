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
 * Decodes the text files that users give: UTF-8, or UTF-16 if they start with its byte order mark
 * (BOM). No other encoding is guessed. Stateless.
 */
public final class TextFiles {
  /** What is wrong with a file in any other encoding. It follows the file's name in a message. */
  public static final String WRONG_ENCODING =
      " is neither UTF-8 text nor UTF-16 with a byte order mark; save it as UTF-8";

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
    return rejectNul(decodeStrictly(bytes, origin), origin);
  }

  private static String decodeStrictly(byte[] bytes, String origin) throws IOException {
    try {
      return withoutBoms(charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)));
    } catch (CharacterCodingException e) {
      throw new IOException(origin + WRONG_ENCODING, e);
    }
  }

  /** Rejects UTF-16 without a BOM, which is often valid UTF-8 with a NUL beside each character. */
  public static String rejectNul(String text, String origin) throws IOException {
    if (text.indexOf(0) >= 0) {
      throw new IOException(origin + WRONG_ENCODING);
    }
    return text;
  }

  /** Reads a PEM file, whose comments may be in any encoding. */
  public static String readPem(Path file) throws IOException {
    return decodeLeniently(Files.readAllBytes(file));
  }

  /** Decodes text in which only the ASCII parts matter; malformed bytes are replaced. */
  public static String decodeLeniently(byte[] bytes) {
    return withoutBoms(new String(bytes, charset(bytes)));
  }

  /** Reads the first line of the file. It may have NULs, as an existing passphrase can. */
  public static String readPassphrase(Path file) throws IOException {
    return decodeStrictly(Files.readAllBytes(file), file.toString()).lines().findFirst().orElse("");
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

  /** The decoder of UTF-16 takes the byte order from the BOM. */
  private static Charset charset(byte[] bytes) {
    int start = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
    return start == 0xfeff || start == 0xfffe ? StandardCharsets.UTF_16 : UTF_8;
  }
}
