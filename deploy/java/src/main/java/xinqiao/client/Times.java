package xinqiao.client;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.chrono.ChronoLocalDate;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.time.temporal.TemporalQueries;
import java.util.Calendar;
import java.util.Date;
import java.util.TimeZone;
import java.util.regex.Pattern;

/** Writes dates and times so that none becomes another day. */
final class Times {
    private static final ZoneId CHINA = ZoneId.of("Asia/Shanghai");
    /** The API's fields that are text and may be a day. In UTC, a morning in China is on the day before. */
    private static final Pattern TEXT = Pattern.compile(".*/(birthDate|expect|value)");

    private Times() {}

    /** Returns null unless the value is a date, a time or a period. */
    static String format(String pointer, Object value) {
        if (value instanceof java.sql.Date) {
            java.sql.Date day = (java.sql.Date) value;
            if (!day.equals(java.sql.Date.valueOf(day.toLocalDate()))) { // it may be midnight in another zone
                inChina(pointer, zoned(day.getTime(), TimeZone.getDefault()));
            }
            return day.toLocalDate().toString();
        } else if (value instanceof java.sql.Time) {
            return value.toString();
        } else if (value instanceof Date) {
            return instant(pointer, zoned(((Date) value).getTime(), TimeZone.getDefault()));
        } else if (value instanceof Calendar) {
            return instant(pointer, zoned(((Calendar) value).getTimeInMillis(), ((Calendar) value).getTimeZone()));
        } else if (value instanceof ChronoLocalDate) {
            return LocalDate.from((ChronoLocalDate) value).toString();
        } else if (value instanceof TemporalAccessor) {
            TemporalAccessor time = (TemporalAccessor) value;
            ZoneId zone = time.query(TemporalQueries.zone());
            return !time.isSupported(ChronoField.INSTANT_SECONDS) ? time.toString()
                    : instant(pointer, Instant.from(time).atZone(zone == null ? CHINA : zone));
        }
        return value instanceof TemporalAmount ? value.toString() : null;
    }

    private static ZonedDateTime zoned(long millis, TimeZone zone) {
        return Instant.ofEpochMilli(millis).atZone(ZoneOffset.ofTotalSeconds(zone.getOffset(millis) / 1000));
    }

    private static String instant(String pointer, ZonedDateTime time) {
        if (!TEXT.matcher(pointer).matches()) {
            return time.toInstant().toString();
        }
        return inChina(pointer, time).format(pointer.endsWith("/birthDate")
                ? DateTimeFormatter.ISO_LOCAL_DATE : DateTimeFormatter.ISO_OFFSET_DATE_TIME);
    }

    private static ZonedDateTime inChina(String pointer, ZonedDateTime time) {
        ZonedDateTime china = time.withZoneSameInstant(CHINA);
        if (china.getOffset().getTotalSeconds() % 60 != 0) { // local mean time, until 1901: RFC 3339 has no seconds
            ZoneOffset standard = ZoneOffset.ofHours(8);
            china = time.getOffset().equals(china.getOffset())
                    ? time.withZoneSameLocal(standard) : time.withZoneSameInstant(standard);
        }
        if (!china.toLocalDate().equals(time.toLocalDate())) {
            throw Values.refusal(pointer, "this time is on another day in China: pass a LocalDate, or text");
        }
        return china;
    }
}
