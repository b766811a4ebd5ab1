CREATE TABLE parcel (label text NOT NULL CHECK (label <> 'rejected'), seq serial);
