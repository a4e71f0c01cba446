package io.sealift.system.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Page;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@InBrowser
class PageLayoutIT {
  @RegisterExtension final ConsoleUsers users = new ConsoleUsers(() -> URI.create("http://none"));

  @Test
  void wideContentAndWordsThatStickTogetherAreFound() {
    Page page = users.come().page();
    page.setContent(
        "<p>Job<code>j-1</code></p><p>Job <code>j-1</code></p>"
            + "<div style='width: 9em'><p>fits</p><p style='width: 99em'>wide</p></div>");

    assertThat(PageLayout.problems(page))
        .anyMatch(problem -> problem.equals("\"Job\" sticks to \"j-1\""))
        .anyMatch(problem -> problem.contains("run out of <div>"))
        .noneMatch(problem -> problem.contains("<p>"));
  }
}
