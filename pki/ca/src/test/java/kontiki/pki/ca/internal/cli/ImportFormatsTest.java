package kontiki.pki.ca.internal.cli;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiCliRunner;
import kontiki.pki.ca.PkiCliRunner.Outcome;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files that OpenSSL and keytool write are imported whole, or refused with the true cause. */
class ImportFormatsTest {
  private static final long SEED = Long.getLong("seed", 20_270_109L);
  private static final int ROUNDS = Integer.getInteger("rounds", 1);
  private static final CertificateSet SET = CertificateSet.STORE_PEER;
  private static final List<String> KEY_TYPES = List.of("rsa", "P-256", "P-384", "ed25519");
  private static final String CA = " -addext keyUsage=critical,keyCertSign,cRLSign";
  private static final String LEAF =
      " -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=serverAuth,clientAuth"
          + " -addext subjectAltName=DNS:m1,DNS:localhost,IP:127.0.0.1";
  private static final String PKCS12 =
      "pkcs12 -export -in all.pem -inkey own.key -passout file:secret";
  private static final String KEYTOOL =
      PKCS12
          + " -out p12; keytool -importkeystore -srckeystore p12 -srcstorepass:file secret"
          + " -destkeystore certs -deststorepass:file secret -deststoretype ";

  /** Commands that write {@code certs} from {@code all.pem}, with or without the key. */
  private static final List<String> CERTIFICATE_FORMATS =
      List.of(
          "cp all.pem certs",
          "cat all.pem all.pem >certs",
          "cat own.key all.pem >certs",
          "cat all.pem own.key >certs",
          "crl2pkcs7 -nocrl -certfile all.pem -out certs",
          "crl2pkcs7 -nocrl -certfile all.pem -outform DER -out certs",
          "crl2pkcs7 -nocrl -certfile all.pem -out p7; pkcs7 -in p7 -print_certs -text -out certs",
          PKCS12 + " -out certs",
          PKCS12 + " -legacy -out certs",
          PKCS12 + " -certpbe NONE -keypbe NONE -out certs",
          "pkcs12 -export -nokeys -in all.pem -passout file:secret -out certs",
          PKCS12 + " -out p12; pkcs12 -in p12 -passin file:secret -noenc -out certs",
          PKCS12 + " -out p12; pkcs12 -in p12 -passin file:secret -passout pass:s3cret! -out certs",
          "cp all.pem certs; x509 -in own.crt -outform DER -out der; [ $N != 1 ] || mv der certs",
          KEYTOOL + "JKS",
          KEYTOOL + "JCEKS",
          KEYTOOL + "PKCS12");

  /** Commands that write {@code key} from {@code own.key}. */
  private static final List<String> KEY_FORMATS =
      List.of(
          "cp own.key key",
          "pkey -in own.key -text -out key",
          "pkey -in own.key -outform DER -out key",
          "pkcs8 -topk8 -nocrypt -in own.key -outform DER -out key",
          "pkcs8 -topk8 -in own.key -passout file:secret -out key",
          "pkcs8 -topk8 -in own.key -passout file:secret -outform DER -out key",
          "pkcs8 -topk8 -in own.key -passout file:secret -v1 PBE-SHA1-3DES -out key",
          "pkcs8 -topk8 -in own.key -passout file:secret -v2 des3 -out key",
          "pkcs8 -topk8 -in own.key -passout file:secret -scrypt -out key",
          "pkey -in own.key $OLDER -out key",
          "pkey -in own.key $OLDER -aes256 -passout file:secret -out key",
          "pkey -in own.key $OLDER -des3 -passout file:secret -out key",
          "ecparam -name ${CURVE:-P-256} -out key; pkey -in own.key $OLDER >>key",
          "pkcs12 -export -nocerts -inkey own.key -passout file:secret -out key");

  @TempDir static Path shared;
  @TempDir Path tempDir;

  /** Runs a script in which OpenSSL's subcommands are commands. */
  private static void run(Path directory, String script) throws IOException, InterruptedException {
    var _ = PkiCliRunner.openssl("version");
    String prelude =
        """
        for c in req x509 pkey pkcs7 pkcs8 pkcs12 crl2pkcs7 ecparam genpkey ca; do
          eval "$c() { openssl $c \\"\\$@\\"; }"
        done
        PATH="$0:$PATH"
        echo 's3cret!' >secret
        """;
    Process process =
        new ProcessBuilder("sh", "-ec", prelude + script, System.getProperty("java.home") + "/bin")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as("%s%n%s", script, output).isZero();
  }

  /** Returns the command that writes NAME.crt and NAME.key. An empty issuer gives a root. */
  private static String issue(String name, String keyType, String issuer, String options) {
    return "req -x509 -noenc -days 900 -subj /CN=%s -keyout %s.key -out %s.crt -newkey %s%s%s; "
        .formatted(
            name,
            name,
            name,
            keyType.startsWith("P-") ? "ec -pkeyopt ec_paramgen_curve:" + keyType : keyType,
            issuer.isEmpty() ? "" : " -CA %s.crt -CAkey %s.key".formatted(issuer, issuer),
            options);
  }

  @Test
  void importsEveryFormatWhole() throws Exception {
    Random random = new Random(SEED);
    List<String> wrong = new ArrayList<>();
    int cases = ROUNDS * CERTIFICATE_FORMATS.size();
    for (int i = 0; i < cases; i++) {
      String certificates = CERTIFICATE_FORMATS.get(i % CERTIFICATE_FORMATS.size());
      String key = KEY_FORMATS.get(i % KEY_FORMATS.size());
      try {
        check(Files.createDirectory(tempDir.resolve("" + i)), certificates, key, random);
      } catch (AssertionError | IOException e) {
        wrong.add("case %d (%s | %s): %s".formatted(i, certificates, key, e));
      }
    }
    assertThat(wrong).as("seed %d: %d of %d cases are wrong", SEED, wrong.size(), cases).isEmpty();
  }

  /** Imports a CA, or a member's certificate of an external CA, and compares what was stored. */
  private static void check(Path dir, String certificateFormat, String keyFormat, Random random)
      throws IOException, InterruptedException {
    boolean isLeaf = random.nextInt(3) == 0;
    List<String> names = new ArrayList<>(List.of("root", "policy", "issuing"));
    names.subList(1 + random.nextInt(3), 3).clear();
    if (isLeaf) {
      names.add("m1");
    }
    StringBuilder script = new StringBuilder();
    String own = "";
    String type = "";
    for (String name : names) {
      type = KEY_TYPES.get(random.nextInt(KEY_TYPES.size()));
      script.append(issue(name, type, own, name.equals("m1") ? LEAF : CA));
      own = name;
    }
    List<String> order = new ArrayList<>(names);
    Collections.shuffle(order, random);
    script.append(
        "cp %s.key own.key; cp %s.crt own.crt; cat %s.crt >all.pem; N=%d OLDER=%s CURVE=%s; %s; %s"
            .formatted(
                own,
                own,
                String.join(".crt ", order),
                names.size(),
                type.equals("ed25519") ? "" : "-traditional",
                type.startsWith("P-") ? type : "",
                certificateFormat,
                keyFormat));
    run(dir, script.toString());
    saveAsOnWindows(dir.resolve("certs"), random);
    saveAsOnWindows(dir.resolve("key"), random);

    PkiCliRunner cli = new PkiCliRunner(dir.resolve("pki"));
    List<Object> words = new ArrayList<>();
    if (isLeaf) {
      Path ca = dir.resolve(names.get(names.size() - 2) + ".crt");
      assertThat(cli.run("import", SET.directory(), "--authority", ca).code()).isZero();
      Collections.addAll(words, "import", SET.directory() + "/m1", "--certificate");
    } else {
      Collections.addAll(words, "import", SET.directory(), "--authority");
    }
    Collections.addAll(words, dir.resolve("certs"), "--passphrase-file", dir.resolve("secret"));
    if (random.nextBoolean() || !certificateFormat.contains("own.key")) {
      Collections.addAll(words, "--key", dir.resolve("key"));
    }
    Outcome outcome = cli.run(words.toArray());
    assertThat(outcome.code()).as(outcome.out()).isZero();
    assertStored(dir, names.reversed(), isLeaf);
  }

  private static void assertStored(Path dir, List<String> names, boolean isLeaf)
      throws IOException {
    List<X509Certificate> chain = new ArrayList<>();
    for (String name : names) {
      chain.addAll(Pem.certificates(dir.resolve(name + ".crt")));
    }
    Path stored = dir.resolve("pki").resolve(SET.directory());
    Path key = stored.resolve(isLeaf ? "m1.key" : "ca.key");
    assertThat(Pem.matches(chain.getFirst(), Pem.privateKey(key))).isTrue();
    if (isLeaf) {
      assertThat(
              Pem.certificates(stored.resolve("m1.crt")).equals(chain.subList(0, chain.size() - 1)))
          .as("the certificate and its intermediate CAs, in order")
          .isTrue();
    } else {
      assertThat(Pem.certificates(stored.resolve("ca.crt")).equals(chain.subList(0, 1)))
          .as("only the CA is trusted")
          .isTrue();
      assertThat(chain.size() == 1 || Pem.certificates(stored.resolve("ca.chain")).equals(chain))
          .as("the CA and its issuers, in order")
          .isTrue();
    }
  }

  private static void saveAsOnWindows(Path file, Random random) throws IOException {
    String text = new String(Files.readAllBytes(file), UTF_8);
    int choice = random.nextInt(5);
    if (text.contains("-----BEGIN ") && choice < 3) {
      String saved = (choice == 0 ? "" : "\uFEFF") + text.replace("\n", "\r\n");
      Files.writeString(file, saved, choice == 2 ? UTF_16LE : UTF_8);
    }
  }

  @BeforeAll
  static void createChain() throws IOException, InterruptedException {
    run(
        shared,
        issue("root", "P-256", "", CA)
            + issue("own", "P-256", "root", CA)
            + issue("other", "P-256", "root", CA)
            + "cat own.crt root.crt >all.pem");
  }

  @Test
  void issuesOnlySansThatTheChainAllows() throws Exception {
    String limit = " -addext 'nameConstraints=critical,permitted;DNS:example.com'";
    run(
        tempDir,
        issue("root", "P-256", "", CA + limit)
            + issue("own", "P-256", "root", CA)
            + "cat own.crt root.crt own.key >certs");
    PkiCliRunner cli = new PkiCliRunner(tempDir.resolve("pki"));
    assertThat(cli.run("import", "node", "--authority", tempDir.resolve("certs")).code()).isZero();

    assertThat(cli.run("issue", "node", "a", "--san", "a.example.com", "--out", tempDir).code())
        .isZero();
    assertThat(cli.run("issue", "node", "b", "--san", "b.example.org", "--out", tempDir).out())
        .contains("the name constraints of CN=root do not allow the SAN b.example.org");
    assertThat(tempDir.resolve("b.key")).doesNotExist();
  }

  @Test
  void serverFilesAreRefusedWithTheTrueCause() throws Exception {
    run(
        tempDir,
        "cp '%s'/* .; cat root.crt own.crt >certs;".formatted(shared)
            + " pkey -in own.key -traditional -aes256 -passout file:secret >key");
    Path certificates = tempDir.resolve("certs");

    assertThat(CertificateKeyPair.read(certificates, tempDir.resolve("own.key")).orderHint())
        .contains("must come first");
    assertThatThrownBy(() -> CertificateKeyPair.read(certificates, tempDir.resolve("key")))
        .hasMessageContaining("the key is encrypted");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          cat all.pem other.crt >certs                    | CN=other outside the chain of CN=own
          cp root.key key                                 | CN=own outside the chain of CN=root
          cp other.key key                                | key does not match CN=own and CN=root
          cat own.key other.key >key                      | several private keys
          cp own.crt key                                  | key: contains no private key
          cp own.key certs                                | certs: contains no certificate
          head -n -2 all.pem >certs                       | ends in the middle of a PEM block
          x509 -in root.crt -addreject serverAuth >>certs | OpenSSL's trust settings
          pkey -in own.key -aes256 -passout pass:other >key              | passphrase is wrong
          pkey -in own.key -traditional -aes256 -passout pass:other >key | passphrase is wrong
          pkcs12 -export -in all.pem -inkey own.key -passout pass:x >certs | check the passphrase
          genpkey -algorithm ed448 -outform DER -out key                 | not EC, RSA or Ed25519
          ecparam -name secp256k1 -genkey >key                           | unsupported EC curve
          req -x509 -noenc -newkey rsa:512 -subj /CN=a -keyout key >certs | at least 1024 bits
          req -x509 -noenc -newkey ec -pkeyopt group:secp256k1 -subj /CN=a -keyout key >certs \
            | P-256, P-384 or P-521
          req -x509 -key root.key -subj /CN=root -addext basicConstraints=CA:TRUE,pathlen:0 \
            >r; cat own.crt r >certs | CN=root has the path length limit 0
          req -x509 -key root.key -subj /CN=root -addext basicConstraints=CA:FALSE \
            >r; cat own.crt r >certs | CN=root is not allowed to sign
          x509 -in root.crt -key root.key -days -1 >r; cat own.crt r >certs | CN=root expired on
          """)
  void refusesWithTheTrueCause(String script, String cause) throws Exception {
    run(tempDir, "cp '%s'/* .; cp all.pem certs; cp own.key key; %s".formatted(shared, script));
    PkiCliRunner cli = new PkiCliRunner(tempDir.resolve("pki"));
    Stream<Object> words =
        Stream.of(
            "import", SET.directory(),
            "--authority", tempDir.resolve("certs"),
            "--key", tempDir.resolve("key"),
            "--passphrase-file", tempDir.resolve("secret"));
    Outcome outcome = cli.run(words.toArray());
    assertThat(outcome.out()).contains(cause);
    assertThat(outcome.code()).isOne();
    assertThat(cli.root().resolve(SET.directory())).doesNotExist();
  }
}
