package com.example.orders;

record OrderPlaced(long orderId, String item, int quantity) {}
