import pandas
import pytest

from tidemark import WriteError


def test_rows_of_a_data_frame_are_written(api, topic):
    frame = pandas.DataFrame({"n": [1], "at": pandas.to_datetime(["2026-05-20T16:00:00.000000001Z"])})

    topic.write_all([*frame.to_dict("records"), {"sum": frame["n"].sum(), "all": frame["n"].to_numpy()}])

    assert api.values() == [b'{"n":1,"at":"2026-05-20T16:00:00.000000001Z"}', b'{"sum":1,"all":[1]}']
    with pytest.raises(TypeError, match="to_dict"):
        topic.write_all(frame)


def test_missing_time_is_refused_with_the_cure(topic):
    with pytest.raises(WriteError, match="notna"):
        topic.write({"a": pandas.NaT})
