package kontiki.orchestrator.apiserver.authentication;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kontiki.orchestrator.api.value.Sha256;

/**
 * Authenticates the tokens in a static token file, which stay valid until the server stops. Only
 * token hashes are kept in memory. Thread-safe.
 */
public final class TokenFileAuthenticator implements TokenAuthenticator {
  private static final int FIELDS = 3;

  private final Map<String, ApiUserInfo> usersByTokenHash = new HashMap<>();

  /**
   * @param text one CSV line per token: {@code token,user,uid,"group1,group2"}; the groups are
   *     optional
   * @throws IllegalArgumentException if a line is invalid; the message has the line number but not
   *     the token
   */
  public TokenFileAuthenticator(String text) {
    CsvReader.CsvReaderBuilder csv =
        CsvReader.builder()
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE);
    try (CsvReader<CsvRecord> lines = csv.ofCsvRecord(text)) {
      lines.forEach(this::add);
    } catch (CsvParseException e) {
      // Drop the cause, whose message may contain part of a token.
      throw new IllegalArgumentException("invalid CSV: check the quotation marks", null);
    } catch (IOException e) {
      throw new IllegalArgumentException(e.toString(), e);
    }
  }

  private void add(CsvRecord line) {
    String location = "line " + line.getStartingLineNumber() + ": ";
    if (line.getFieldCount() < FIELDS || line.getField(1).isEmpty()) {
      throw new IllegalArgumentException(
          location + "expected token,user,uid (the uid may be empty)");
    }
    String groups = line.getFieldCount() > FIELDS ? line.getField(FIELDS) : "";
    ApiUserInfo user =
        new ApiUserInfo(
            line.getField(1),
            line.getField(2),
            groups.isEmpty() ? List.of() : List.of(groups.split(",")),
            Map.of());
    if (line.getField(0).isEmpty()
        || usersByTokenHash.put(Sha256.hex(line.getField(0)), user) != null) {
      throw new IllegalArgumentException(location + "the token is empty or a duplicate");
    }
  }

  @Override
  public Optional<Result> authenticate(String token, List<String> audiences) {
    return audiences.isEmpty()
        ? Optional.ofNullable(usersByTokenHash.get(Sha256.hex(token)))
            .map(user -> new Result(user, List.of()))
        : Optional.empty();
  }
}
