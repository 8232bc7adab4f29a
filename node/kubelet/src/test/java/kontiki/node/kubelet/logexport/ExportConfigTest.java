package kontiki.node.kubelet.logexport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExportConfigTest {
  /** Parses a valid Secret with changes of the form {@code key=value;key=value}. */
  private static ExportConfig parse(String changes) throws ExportException {
    Map<String, String> data =
        new HashMap<>(Map.of("protocol", "opensearch", "endpoint", "https://logs.invalid\n"));
    Stream.of(changes.split(";", -1))
        .map(change -> change.split("=", 2))
        .forEach(pair -> data.put(pair[0], pair[1]));
    return ExportConfig.parse(data);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          protocol=s3cret                          | protocol must be
          exclude-namespace=s3cret                 | the key exclude-namespace is unknown
          namespaces=                              | the key namespaces is empty
          namespaces=s3cret/*                      | namespaces must be
          endpoint=s3cret:9200                     | endpoint must be a URL
          endpoint=https://s3cret x                | endpoint must be a URL
          endpoint=https://s3cret:99999            | endpoint must be a URL
          endpoint=https://me:s3cret@logs.invalid  | must not have a user name
          endpoint=https://logs.invalid?key=s3cret | must not have a user name
          endpoint=http://logs.invalid;token=s3cret| need an endpoint that starts with https
          index=s3cret"                            | index must start
          index=s3cret;protocol=otlp               | index has no effect
          password=s3cret                          | must be set together
          token=s3cret;api-key=s3cret              | use only one of
          token=s3creté                            | token must be printable
          headers=s3cret                           | each line of headers
          headers=Host: s3cret                     | each line of headers
          ca.crt=s3cret                            | ca.crt must be
          tls.crt=s3cret;tls.key=s3cret            | tls.crt and tls.key must be a certificate
          """)
  void errorNamesTheKeyAndNotItsValue(String changes, String message) {
    assertThatThrownBy(() -> parse(changes))
        .isInstanceOf(ExportException.class)
        .hasMessageContaining(message)
        .hasMessageNotContaining("s3cret")
        .hasNoCause();
  }

  @ParameterizedTest
  @CsvSource({
    "username=me;password=pä:ss, Basic bWU6cMOkOnNz",
    "token=abc, Bearer abc",
    "api-key=abc==, ApiKey abc=="
  })
  void credentialsBecomeAHeader(String changes, String header) throws ExportException {
    ExportConfig config = parse(changes);
    assertThat(config.headers()).isEqualTo(Map.of("authorization", header));
    assertThat(config).hasToString("https://logs.invalid");
  }

  @ParameterizedTest
  @CsvSource({
    "opensearch, https://a.invalid/, https://a.invalid",
    "elasticsearch, https://a.invalid/es/_bulk, https://a.invalid/es",
    "otlp, http://[::1]:4318/, http://[::1]:4318/v1/logs",
    "otlp, http://a.invalid/otlp/v1/logs, http://a.invalid/otlp/v1/logs"
  })
  void endpointIsNormalized(String protocol, String endpoint, String url) throws ExportException {
    assertThat(parse("protocol=" + protocol + ";endpoint=" + endpoint).url()).hasToString(url);
  }

  @Test
  void exclusionWinsOverInclusion() throws ExportException {
    assertThat(parse("namespaces=shop, team-*;exclude-namespaces=team-hr").namespaces())
        .accepts("shop", "team-a")
        .rejects("shop2", "team-hr", "default");
  }
}
