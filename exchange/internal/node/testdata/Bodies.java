import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializationContext;
import com.google.gson.JsonSerializer;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.annotations.SerializedName;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.*;
import java.util.*;
import xinqiao.client.Subject;

/** Checks how an application's values become JSON. Interop runs it. */
final class Bodies {
    private enum Mode { @SerializedName("value") VALUE { }, plain }

    private static final class Adapted {
        @JsonAdapter(AsText.class) Integer year = 2025;
        LocalDate day = LocalDate.of(1994, 3, 12);
    }

    private static final class AsText implements JsonSerializer<Integer> {
        public JsonElement serialize(Integer n, Type type, JsonSerializationContext context) {
            return new JsonPrimitive(n.toString());
        }
    }

    @SuppressWarnings("serial")
    static void structures(String captured) {
        class Local {
            Object list = new ArrayList<Object>() {{ add(new Object() { String name = captured; }); }};
            Optional<String> absent = Optional.empty();
        }
        written("v", new HashMap<String, Object>() {{ put("a", Optional.of(new Local())); }},
                "{'a':{'list':[{'name':'" + captured + "'}]}}");
        written("v", new Object[] {new int[] {1}, new byte[] {1}, Mode.values(), new BigDecimal("0.10"), 'c'},
                "[[1],'AQ==',['value','plain'],0.10,'c']");
        written("v", new Adapted(), "{'year':'2025','day':'1994-03-12'}");
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        for (Object bad : new Object[] {Double.NaN, new JsonPrimitive(1 / 0f), "陈𬱖".substring(0, 2), new Object(),
            (Runnable) () -> { }, cycle.stream(), cycle, OptionalInt.of(1), Collections.singletonMap(null, 1)}) {
            refused("v", Collections.singletonMap("a", new Object[] {bad}), "/v/a/0");
        }
    }

    static void times() {
        for (String zone : new String[] {"UTC", "America/New_York", "Asia/Shanghai"}) {
            TimeZone.setDefault(TimeZone.getTimeZone(zone));
            written("v", java.sql.Date.valueOf("1994-03-12"), "'1994-03-12'");
            written("v", Time.valueOf("07:30:00"), "'07:30:00'");
            written("birthDate", Timestamp.valueOf("1988-07-01 00:00:00"), "'1988-07-01'");
            written("birthDate", new GregorianCalendar(1994, Calendar.MARCH, 12), "'1994-03-12'");
        }
        Calendar midnight = new GregorianCalendar(1994, Calendar.MARCH, 12);
        for (Object time : new Object[] {midnight, midnight.getTime(), midnight.toInstant()}) {
            written("notAfter", time, "'1994-03-11T16:00:00Z'");
            written("value", time, "'1994-03-12T00:00:00+08:00'");
        }
        for (int year : new int[] {1899, 1900, 1901}) {
            String want = "'" + year + "-01-01T00:00:00+08:00'";
            written("value", new GregorianCalendar(year, Calendar.JANUARY, 1).getTime(), want);
            written("value", LocalDate.of(year, 1, 1).atStartOfDay(TimeZone.getDefault().toZoneId()), want);
        }
        written("v", Arrays.asList(Year.of(2025), YearMonth.of(2025, 1), Period.ofDays(3)), "['2025','2025-01','P3D']");
        refused("expect", OffsetDateTime.parse("1994-03-12T00:00+09:00"), "/expect");
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        refused("v", new java.sql.Date(midnight.getTimeInMillis()), "/v");
    }

    static void written(String name, Object value, String want) {
        Interop.equal("{'kind':'person','id':'1','" + name + "':" + want + "}",
                Subject.person("1").set(name, value).toJson().replace('"', '\''));
    }

    static void refused(String name, Object value, String pointer) {
        Exception e = Interop.fails(IllegalArgumentException.class, () -> Subject.person("1").set(name, value));
        Interop.equal(true, e.getMessage().startsWith(pointer));
    }
}
