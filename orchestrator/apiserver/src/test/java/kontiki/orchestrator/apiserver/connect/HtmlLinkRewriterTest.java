package kontiki.orchestrator.apiserver.connect;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HtmlLinkRewriterTest {
  private static final ProxyUrlRewriter LINKS =
      new ProxyUrlRewriter("/p/proxy", "api:6443", "10.1.1.1:80");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "<IMG alt='>' SRC=/i.png>|<IMG alt='>' SRC=/p/proxy/i.png>",
        "<form action=\"http://10.1.1.1:80/a#b\">|<form action=\"/p/proxy/a#b\">",
        "<a href='https://api:6443/a'>|<a href='https://api:6443/p/proxy/a'>",
        "<a href='http://elsewhere/a'>|<a href='http://elsewhere/a'>",
        "<a href='/p/proxy/a'>|<a href='/p/proxy/a'>",
        "<a href='a b'>|<a href='a b'>",
        "<!-- <a href='/a'> --> 1 < 2|<!-- <a href='/a'> --> 1 < 2",
        "<style>a { background: '<img src=/i>' }</STYLE><a href=/a>|<style>a { background: '<img"
            + " src=/i>' }</STYLE><a href=/p/proxy/a>",
        "<a title=\"/x\" href=\"/a|<a title=\"/x\" href=\"/a",
      })
  void rewritesOnlyLinksToBackend(String page, String changed) {
    assertThat(HtmlLinkRewriter.rewrite(page, LINKS::rewrite)).isEqualTo(changed);
  }
}
