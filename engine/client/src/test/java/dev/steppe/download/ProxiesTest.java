package dev.steppe.download;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ProxiesTest {
    @Test
    void eachSchemeHasItsOwnVariable() throws IOException {
        Proxies proxies = new Proxies(Map.of("HTTPS_PROXY", "proxy.invalid:3128"));
        assertEquals(3128, proxies.of(true, "a.invalid", 443).getPort());
        assertNull(proxies.of(false, "a.invalid", 80));
    }

    @Test
    void noProxyNamesDomainsNetworksAndPorts() throws IOException {
        Proxies proxies = new Proxies(
                Map.of("http_proxy", "proxy.invalid", "no_proxy", "a.test, .b.test,c.test:81,10.1.0.0/16,fd00::1,"));
        for (String host : List.of("a.test", "x.A.test", "x.b.test", "10.1.2.3", "[fd00::1]", "127.0.0.2")) {
            assertNull(proxies.of(false, host, 80), host);
        }
        for (String host : List.of("xa.test", "b.test", "c.test", "10.2.0.1", "[fd00::2]")) {
            assertNotNull(proxies.of(false, host, 80), host);
        }
        assertNull(proxies.of(false, "c.test", 81));
    }

    @Test
    void aMalformedProxyIsRefusedWithoutItsPassword() {
        Proxies proxies = new Proxies(Map.of("http_proxy", "http://a:sword fish@proxy.invalid"));
        IOException refusal = assertThrows(IOException.class, () -> proxies.of(false, "a.test", 80));
        assertFalse(refusal.getMessage().contains("sword"));
    }
}
