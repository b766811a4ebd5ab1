package io.outboxcdc.monitor.serve;

import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/** Former addresses of the manual, which survive in bookmarks, tickets and the error hints of installed SQL. */
final class MovedPages {

    private static final Properties MOVED = PageFile.properties("moved.properties");

    private MovedPages() {}

    /** The address that replaces a removed page. */
    static Optional<String> replacement(String path) {
        return path.contains("#") ? Optional.empty() : Optional.ofNullable(MOVED.getProperty(path));
    }

    /**
     * Adds the former anchors to a page's renamed headings. A redirect cannot replace them, because browsers do not send the
     * fragment.
     */
    static String withFormerAnchors(String path, String html) {
        String prefix = path + "#";
        String result = html;
        for (String former : MOVED.stringPropertyNames()) {
            if (former.startsWith(prefix)) {
                result = result.replaceFirst(
                        "<h\\d id=\"" + Pattern.quote(MOVED.getProperty(former)) + "\">",
                        "<span id=\"" + former.substring(prefix.length()) + "\"></span>$0");
            }
        }
        return result;
    }
}
