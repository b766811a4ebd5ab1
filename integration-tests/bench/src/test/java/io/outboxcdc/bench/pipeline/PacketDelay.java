package io.outboxcdc.bench.pipeline;

import com.sun.jna.LastErrorException;
import com.sun.jna.Library;
import com.sun.jna.Native;
import com.sun.jna.NativeLong;
import com.sun.jna.Platform;
import io.outboxcdc.service.Daemons;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Delays IP packets, so that TCP's windows and the socket buffers act as they do on a real network. Packets for 127.0.0.2 go to a
 * TUN device, and return later with their two addresses exchanged, which keeps the checksums valid. It changes the routes, so use
 * it only in a network namespace of its own. The device ends with the process.
 */
final class PacketDelay implements Delay {

    private static final String DEVICE = "delay0";
    private static final String DISTANT = "127.0.0.2";

    /** As within a cloud network. With 1,500, forwarding the packets would take much of a core. */
    private static final int MTU = 9000;

    private static final int O_RDWR = 2;
    private static final NativeLong TUNSETIFF = new NativeLong(0x400454ca);
    private static final short IFF_TUN_WITHOUT_PACKET_INFO = 0x1001;
    private static final int IFREQ_BYTES = 40;
    private static final int IFREQ_FLAGS = 16;
    private static final int IP_SOURCE = 12;
    private static final int IP_DESTINATION = 16;

    interface LibC extends Library {
        int open(String path, int flags) throws LastErrorException;

        int ioctl(int descriptor, NativeLong request, byte[] argument) throws LastErrorException;

        NativeLong read(int descriptor, byte[] bytes, NativeLong length);

        NativeLong write(int descriptor, byte[] bytes, NativeLong length);
    }

    private final LibC libc = Native.load(Platform.C_LIBRARY_NAME, LibC.class);
    private final ScheduledExecutorService inTransit =
            Executors.newSingleThreadScheduledExecutor(Daemons.named("packet-writer"));
    private final int device;
    private volatile long oneWayNanos;

    private PacketDelay() throws IOException {
        ByteBuffer request = ByteBuffer.allocate(IFREQ_BYTES).order(ByteOrder.nativeOrder());
        request.put(DEVICE.getBytes(StandardCharsets.US_ASCII)).putShort(IFREQ_FLAGS, IFF_TUN_WITHOUT_PACKET_INFO);
        try {
            device = libc.open("/dev/net/tun", O_RDWR);
            libc.ioctl(device, TUNSETIFF, request.array());
        } catch (LastErrorException e) {
            throw new IOException("delaying packets needs root and /dev/net/tun: " + e.getMessage(), e);
        }
    }

    static PacketDelay start() throws IOException, InterruptedException {
        PacketDelay delay = new PacketDelay();
        ip("link set lo up");
        ip("link set " + DEVICE + " mtu " + MTU + " txqueuelen 10000 up");
        Files.writeString(Path.of("/proc/sys/net/ipv4/conf", DEVICE, "route_localnet"), "1");
        // Cubic is Linux's default. Naming it makes machines comparable.
        ip("route add " + DISTANT + " dev " + DEVICE + " src 127.0.0.1 table local congctl cubic");
        Daemons.named("packet-reader").newThread(delay::forward).start();
        return delay;
    }

    private static void ip(String arguments) throws IOException, InterruptedException {
        if (new ProcessBuilder(("ip " + arguments).split(" ", -1))
                        .inheritIO()
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("the command 'ip " + arguments + "' failed");
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // TCP repeats a packet that was not written
    private void forward() {
        byte[] buffer = new byte[MTU];
        while (!inTransit.isShutdown()) {
            int length = libc.read(device, buffer, new NativeLong(MTU)).intValue();
            if (length > 0) {
                byte[] packet = Arrays.copyOf(buffer, length);
                System.arraycopy(buffer, IP_SOURCE, packet, IP_DESTINATION, 4);
                System.arraycopy(buffer, IP_DESTINATION, packet, IP_SOURCE, 4);
                inTransit.schedule(
                        () -> libc.write(device, packet, new NativeLong(length)), oneWayNanos, TimeUnit.NANOSECONDS);
            }
        }
    }

    @Override
    public String addressOf(int port) {
        return DISTANT + ":" + port;
    }

    @Override
    public void setRoundTrip(Duration roundTrip) {
        oneWayNanos = roundTrip.toNanos() / 2;
    }

    @Override
    public String kind() {
        return "packets";
    }

    @Override
    public void close() {
        inTransit.shutdownNow();
    }
}
